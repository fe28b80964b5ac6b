// Writes the folder from which VitePress builds the site: the pages under their routes, their images, and `site.json` for its configuration.
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { anchorsOf, LANGUAGE_LINE } from '../checks/translations.mjs';
import { labels } from './labels.mjs';
import { linksOf } from './links.mjs';
import { llmsText } from './llms.mjs';
import { contentsOf, navigationOf } from './navigation.mjs';
import { CHINESE, textForSite } from './pages.mjs';
import { fileAddress } from './repository.mjs';

const LOGO = 'apps/console/web/src/shell/logo.svg';
/** The last line of a page of the guide. The site has a button for the next page instead. */
const NEXT_PAGE = /\n(?:Next: |下一篇：)\[.*\n$/;

function write(file, text) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

/** The title and the first paragraph of a README become the banner of the home page, and the rest follows it. */
function splitReadme(text) {
  const [, summary] = text.replace(LANGUAGE_LINE, '').split(/\n\n+/);
  return { summary: summary.replaceAll('\n', ' '), body: text.slice(text.indexOf(summary) + summary.length) };
}

function homePage({ title }, text, prefix) {
  const words = prefix === CHINESE ? labels.zh : labels.en;
  const { summary, body } = splitReadme(text);
  const [, claim, tagline = ''] = /^(.*?)(?:(?:: |：)(.*))?$/.exec(summary);
  const actions = [
    { theme: 'brand', text: words.start, link: `/${prefix}docs/start` },
    { theme: 'alt', text: words.manual, link: `/${prefix}docs/` },
    { theme: 'alt', text: words.api, link: `/${prefix}api/` },
  ];
  // The language switch replaces the link to the other language. The note that follows it in a translation stays.
  const note = LANGUAGE_LINE.exec(text)?.[0].split(' · ')[1] ?? '';
  const frontMatter = { layout: 'home', hero: { name: title, text: claim, tagline, actions } };
  return `---\n${JSON.stringify(frontMatter)}\n---\n${body}\n${note}\n`;
}

/** Shows an English page inside the Chinese site. It imports the compiled page, which takes much less time than compiling a copy. */
function untranslatedPage({ route, title }) {
  const frontMatter = { title, original: route, head: [['meta', { name: 'robots', content: 'noindex' }]] };
  return `---
${JSON.stringify(frontMatter)}
---

<script setup>
import EnglishPage from '${posix.relative(posix.dirname(`/${CHINESE}${route}`), `/${route}`)}';
</script>

::: info ${labels.zh.noTranslation}
:::

<EnglishPage lang="en" />
`;
}

/** The headings of a translation correspond to those of its original. The tables of contents are the exception. */
function translatedAnchors(pages) {
  const pairs = pages
    .filter(({ route }) => route !== 'docs/index.md')
    .map((english) => [english, pages.find(({ route }) => route === CHINESE + english.route)])
    .filter(([, chinese]) => chinese !== undefined);
  const anchors = ({ route, text }) => anchorsOf(text).slice(route === 'index.md' || route === `${CHINESE}index.md` ? 1 : 0);
  return Object.fromEntries(
    pairs.flatMap(([english, chinese]) => [
      [english.route, anchors(chinese)],
      [chinese.route, anchors(english)],
    ]),
  );
}

/** Writes what the site serves beside its HTML: the Markdown of each page with its images, and llms.txt. */
export function writeMarkdown(folder, site) {
  const { pages, address } = site;
  for (const page of pages) {
    // A page without a translation has Markdown only in the English folders.
    write(join(folder, page.route), textForSite(page, { ...site, isMirrored: false }));
    for (const { path } of linksOf(page).filter(({ isImage }) => isImage)) cpSync(path, join(folder, path));
  }
  const { summary } = splitReadme(pages[0].text);
  write(join(folder, 'llms.txt'), llmsText({ pages, sections: contentsOf(pages), summary, address }));
}

/** @param site the `pages`, the `base` path and the `repository` */
export function stage(folder, site) {
  const { pages, base, repository } = site;
  rmSync(folder, { recursive: true, force: true });
  for (const page of pages) {
    const text = textForSite(page, site).replace(NEXT_PAGE, '');
    const prefix = page.route.startsWith(CHINESE) ? CHINESE : '';
    write(join(folder, page.route), page.route === `${prefix}index.md` ? homePage(page, text, prefix) : text);
    if (prefix === '' && !pages.some(({ route }) => route === CHINESE + page.route))
      write(join(folder, CHINESE, page.route), untranslatedPage(page));
    for (const { path } of linksOf(page).filter(({ isImage }) => isImage)) cpSync(path, join(folder, path));
  }
  cpSync(LOGO, join(folder, 'public/logo.svg'));
  const written = repository === undefined ? [] : pages.filter(({ source }) => !source.startsWith('api/'));
  const summaryOf = (prefix) => splitReadme(pages.find(({ route }) => route === `${prefix}index.md`).text).summary;
  const settings = {
    base,
    repository,
    title: pages[0].title,
    descriptions: { en: summaryOf(''), zh: summaryOf(CHINESE) },
    navigation: navigationOf(pages),
    anchors: translatedAnchors(pages),
    sources: Object.fromEntries(written.map(({ route, source }) => [route, fileAddress(repository, source)])),
  };
  write(join(folder, 'site.json'), JSON.stringify(settings));
}
