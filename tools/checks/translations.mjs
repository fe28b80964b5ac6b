// Compares each Chinese page with its English original, section by section. It finds changed code, links, names and numbers, but not a reworded sentence.
import { posix } from 'node:path';

const FENCED = /^ *```[^]*?^ *```$/gm;
/** Includes the lines that continue a comment, because their number depends on the language. */
const COMMENT = /(?:(?:\n *| +)(?:#|\/\/) (?!src\/).*)+/g;
const LINK = /(?<=\]\()[^)]+|(?<=<)https?:[^>]+/g;
/** The line below the title that leads to the other language. A translation also says there that a model wrote it. */
export const LANGUAGE_LINE = /^\[(?:English|中文)\].*$/m;
const ORIGINAL = /^\[English\]\(([^)]+)\).*模型/m;
/** It lists only the translated pages, so it differs from the English index. */
const CHINESE_INDEX = 'docs/zh-CN/README.md';

/** The anchor that GitHub gives to a heading. */
export const anchorOf = (heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');

export const anchorsOf = (page) => [...page.replaceAll(FENCED, '').matchAll(/^#+ (.*)$/gm)].map(([, heading]) => anchorOf(heading));

const resolve = (page, target) => (target === '' ? page : posix.join(posix.dirname(page), target));

export const isTranslation = (path) => /^(?:README\.|docs\/)zh-CN/.test(path);

/** The path of the English page that a translation names below its title, or its own path if it names none. */
export const originalOf = (path, text) => resolve(path, ORIGINAL.exec(text)?.[1] ?? '');

/** A link as the English page and heading that it stands for. */
function inEnglish(link, from, { pages, originals }) {
  if (/^https?:/.test(link)) return link;
  const [target, anchor] = link.split('#');
  const page = resolve(from, target);
  const original = originals.get(page) ?? page;
  if (anchor === undefined) return original;
  return `${original}#${page === original ? anchor : anchorsOf(pages.get(original))[anchorsOf(pages.get(page)).indexOf(anchor)]}`;
}

/** The parts that a translation leaves as they are. Those within sentences are sorted, because the word order differs. */
function untranslatedParts(path, manual) {
  const text = manual.pages.get(path);
  const prose = text.replaceAll(FENCED, '').replace(LANGUAGE_LINE, '');
  const code = (text.match(FENCED) ?? []).join('\n').replaceAll(COMMENT, '');
  const sections = prose.split(/^(?=#+ )/m).flatMap((section) => {
    const where = `below "${section.split('\n')[0]}"`;
    return [
      [`list items and table rows ${where}`, section.match(/^(?:-|\d+\.|\|)(?= )/gm)],
      [
        `links ${where}`,
        section
          .match(LINK)
          ?.map((link) => inEnglish(link, path, manual))
          .sort(),
      ],
      [`names ${where}`, section.match(/`[^`]+`/g)?.sort()],
      [
        `numbers ${where}`,
        section
          .replaceAll(LINK, '')
          .match(/\d+(?:\.\d+)*/g)
          ?.sort(),
      ],
    ];
  });
  return [['headings', prose.match(/^#+(?= )/gm)], ['code blocks', code.split('\n')], ...sections].map(([kind, parts]) => ({
    kind,
    parts: parts ?? [],
  }));
}

function differences(path, original, manual) {
  const [english, chinese] = [original, path].map((page) => untranslatedParts(page, manual));
  if (english.length !== chinese.length) return [`${path} and ${original} differ in their number of headings`];
  return english.flatMap(({ kind, parts }, index) => {
    const others = chinese[index].parts;
    const at = (parts.length > others.length ? parts : others).findIndex((_, place) => parts[place] !== others[place]);
    return at < 0 ? [] : [`${path} and ${original} differ in the ${kind}: ${others[at] ?? 'nothing'} against ${parts[at] ?? 'nothing'}`];
  });
}

/** @param pages the text of every page by its path, with forward slashes */
export function translationViolations(pages) {
  const translations = [...pages.keys()].filter(isTranslation);
  const named = translations.map((path) => [path, originalOf(path, pages.get(path))]);
  const originals = new Map(named.filter(([path, original]) => original !== path && pages.has(original)));
  return translations.flatMap((path) => {
    if (!originals.has(path)) return [`${path} lacks the line that links to its original and says that a model translated it`];
    return path === CHINESE_INDEX ? [] : differences(path, originals.get(path), { pages, originals });
  });
}
