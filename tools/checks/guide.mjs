// Keeps the guide short enough to read in an hour. Its pages and their order are those of the numbered list in the table of contents.
import { posix } from 'node:path';

export const GUIDE_WORDS_MAX = 12_000;
const PAGE_WORDS_MAX = 1000;
const TUTORIAL = 'docs/start.md';
const MARKUP = /^(?:\||:?-{3,}:?|```\w*|#+|)$/;

/** Code counts, because it has to be read too. Hidden comments and the markup of tables, headings and fences do not. */
const wordsOf = (text = '') =>
  text
    .replaceAll(/<!--.*?-->/g, '')
    .split(/\s+/)
    .filter((word) => !MARKUP.test(word)).length;

const listedIn = (index) => index.match(/(?<=^\d+\. \[[^\]]+\]\()[^)]+/gm) ?? [];
const guideOf = (pages) => listedIn(pages.get('docs/README.md')).map((target) => posix.join('docs', target));

/** @param pages the text of every page by its path, with forward slashes */
export const guideWords = (pages) => guideOf(pages).reduce((sum, path) => sum + wordsOf(pages.get(path)), 0);

function pageViolations(path, next, text = '') {
  const violations = [];
  if (path !== TUTORIAL && wordsOf(text) > PAGE_WORDS_MAX)
    violations.push(
      `${path} has ${wordsOf(text)} words, and a page of the guide may have ${PAGE_WORDS_MAX}. Move details to docs/reference`,
    );
  const target = next && posix.relative(posix.dirname(path), next);
  if (/\nNext: \[.+\]\((.+)\)\s*$/.exec(text)?.[1] !== target)
    violations.push(next ? `${path} does not end with "Next: [title](${target})"` : `${path} is the last page, but names a next one`);
  return violations;
}

export function guideViolations(pages) {
  const guide = guideOf(pages);
  const violations = guide.flatMap((path, index) => pageViolations(path, guide[index + 1], pages.get(path)));
  if (guideWords(pages) > GUIDE_WORDS_MAX)
    violations.push(`the guide has ${guideWords(pages)} words, and may have ${GUIDE_WORDS_MAX}. Move details to docs/reference`);
  for (const path of pages.keys()) {
    if (path.startsWith('docs/nest/') && !guide.includes(path))
      violations.push(`${path} is in the folder of the guide, but not in the numbered list of docs/README.md`);
  }
  if (listedIn(pages.get('docs/zh-CN/README.md')).join() !== listedIn(pages.get('docs/README.md')).join())
    violations.push('the Chinese guide in docs/zh-CN/README.md does not have the pages of the English one, in the same order');
  return violations;
}
