// Decides which files of the repository are pages of the site, where the site has them, and where their links lead there.
import { existsSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { anchorOf, isTranslation, originalOf } from '../checks/translations.mjs';
import { linksOf, replaceLinks } from './links.mjs';
import { fileAddress } from './repository.mjs';

/** The folder of the site that mirrors every English page. */
export const CHINESE = 'zh-CN/';

/** An English page keeps its path, and a translation has the path of its original below `CHINESE`. */
export function pageOf(source, markdown) {
  const text = markdown.replaceAll('\r\n', '\n');
  const path = isTranslation(source) ? CHINESE + originalOf(source, text) : source;
  const title = /^# (.*)$/m.exec(text)?.[1].replaceAll(/[`\\]/g, '');
  return { source, route: path.replace(/(^|\/)README\.md$/, '$1index.md'), title, text };
}

/** The README, and every Markdown file that a reader can reach from it. */
export function readPages() {
  const pages = [];
  // The loop also visits the paths that it adds.
  const sources = new Set(['README.md']);
  for (const source of sources) {
    const page = pageOf(source, readFileSync(source, 'utf8'));
    pages.push(page);
    for (const { path } of linksOf(page)) {
      if (!existsSync(path)) throw new Error(`${source} links to ${path}, which does not exist. Correct the link.`);
      if (path.endsWith('.md')) sources.add(path);
    }
  }
  return pages;
}

const routeOf = (path, pages) => pages.find(({ source }) => source === path)?.route;

/** The route to which a link leads. A reader of a translation stays in the Chinese site, unless the link chooses an original over its translation. */
export function routeOfLink(from, path, pages) {
  const route = routeOf(path, pages);
  if (route === undefined || !from.route.startsWith(CHINESE) || route.startsWith(CHINESE)) return route;
  return pages.some((page) => page.route === CHINESE + route) ? route : CHINESE + route;
}

/**
 * The Markdown of a page, with the links of the site. Other files are linked in the repository, or only named if it has no address.
 * @param isMirrored whether the pages without a translation also exist below `CHINESE`
 */
export function textForSite(page, { pages, repository, isMirrored = true }) {
  const relative = (route) => posix.relative(posix.dirname(`/${page.route}`), `/${route}`);
  return replaceLinks(page, ({ label, path, hash, isImage }) => {
    if (isImage) return `![${label}](${relative(path)})`;
    const route = isMirrored ? routeOfLink(page, path, pages) : routeOf(path, pages);
    // The Chinese site also shows English pages, where a relative link to a translation would name its folder twice.
    if (isMirrored && route?.startsWith(CHINESE) && !page.route.startsWith(CHINESE)) return `[${label}](/${route}${hash})`;
    if (route !== undefined) return `[${label}](${relative(route)}${hash})`;
    if (repository !== undefined) return `[${label}](${fileAddress(repository, path)}${hash})`;
    return path.endsWith(label.replaceAll('`', '')) ? `\`${path}\`` : `${label} (\`${path}\`)`;
  });
}

/** The page of each entry point of the API reference, with the `names` of its classes, which have pages, and of its functions, which have a `hash`. */
export function entryPointsOf(pages) {
  const byTitle = (a, b) => a.title.localeCompare(b.title, 'en');
  const entries = pages.filter(({ route }) => /^api\/.+\/index\.md$/.test(route)).sort(byTitle);
  return entries.map((entry) => {
    const classes = pages.filter(({ route }) => route.startsWith(entry.route.replace('index.md', 'classes/')));
    const functions = (entry.text.match(/(?<=^### )\w+\(\)$/gm) ?? []).map((title) => ({ ...entry, title, hash: `#${anchorOf(title)}` }));
    return { entry, names: [...classes, ...functions].sort(byTitle) };
  });
}
