// Keeps members that are marked `@internal` out of the published declarations, where editors would offer them.
// TypeScript's `stripInternal` would also remove those that releases up to 0.7.0 have published, and programs may use these.
import { readFileSync, writeFileSync } from 'node:fs';
import { parseAst } from 'rolldown/parseAst';

const MEMBER = /^(TS(Property|Method)Signature|(TSAbstract)?(Property|Method)Definition)$/;

/** @returns the marked members of a declaration file, each with its name as `Owner.member` and with a range that includes its comment */
function internalMembersOf(text) {
  const members = [];
  const visit = (node, owner) => {
    if (MEMBER.test(node.type) && node.accessibility !== 'private') {
      const start = text.lastIndexOf('/**', node.start);
      const [comment, ...gaps] = text.slice(Math.max(start, 0), node.start).split('*/');
      if (comment.includes('@internal') && gaps.length === 1 && gaps[0].trim() === '') {
        members.push({ name: `${owner}.${text.slice(node.key.start, node.key.end)}`, start, end: node.end });
        return;
      }
    }
    for (const child of Object.values(node)) if (typeof child === 'object' && child !== null) visit(child, node.id?.name ?? owner);
  };
  if (text.includes('@internal')) visit(parseAst(text, { lang: 'dts' }));
  return members;
}

/** Rewrites the declaration files. @param published the names that stay @returns those of them that no file has */
export function stripInternalMembers(files, published) {
  const missing = new Set(published);
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    const members = internalMembersOf(text);
    for (const { name } of members) missing.delete(name);
    const hidden = members.filter(({ name }) => !published.includes(name)).sort((a, b) => b.start - a.start);
    if (hidden.length > 0)
      writeFileSync(
        file,
        hidden.reduce((rest, { start, end }) => rest.slice(0, start).trimEnd() + rest.slice(end), text),
      );
  }
  return [...missing];
}
