// Makes the sidebars and the top bar of both languages from the tables of contents.
import { sectionsOf } from './contents.mjs';
import { labels } from './labels.mjs';
import { CHINESE, entryPointsOf } from './pages.mjs';

/** Only the guide is open at first, because the other parts are for looking things up. */
const OPEN_SECTIONS = 1;

const itemOf = ({ label, route, hash = '' }) => ({
  text: label,
  link: `/${route.replace(/(^|\/)index\.md$/, '$1').replace(/\.md$/, '')}${hash}`,
});

function manualSidebar(sections) {
  return sections.map(({ title, entries }, index) => ({
    text: title,
    collapsed: index >= OPEN_SECTIONS,
    items: entries.flatMap(({ group, links }) => (group ? { text: group, collapsed: true, items: links.map(itemOf) } : links.map(itemOf))),
  }));
}

/** The sections of the English contents with those pages that the Chinese contents do not list. */
function untranslatedSections(english, chinese) {
  const listed = new Set(chinese.flatMap(({ entries }) => entries.flatMap(({ links }) => links.map(({ route }) => route))));
  const rest = ({ group, links }) => ({
    group,
    links: links.map((link) => ({ ...link, route: CHINESE + link.route })).filter(({ route }) => !listed.has(route)),
  });
  return english
    .map(({ title, entries }) => ({ title, entries: entries.map(rest).filter(({ links }) => links.length > 0) }))
    .filter(({ entries }) => entries.length > 0);
}

function apiSidebar(pages, prefix, text) {
  const item = ({ title, route, hash }) => itemOf({ label: title, route: prefix + route, hash });
  const entries = entryPointsOf(pages).map(({ entry, names }) => ({ ...item(entry), collapsed: true, items: names.map(item) }));
  return [{ ...item({ title: text, route: 'api/index.md' }), items: entries }];
}

function localeNavigation(pages, prefix, words, sidebar) {
  const link = (label, route) => itemOf({ label, route: prefix + route });
  return {
    nav: [
      link(words.tutorial, 'docs/start.md'),
      { ...link(words.manual, 'docs/index.md'), activeMatch: `^/${prefix}docs/(?!start)` },
      { ...link(words.api, 'api/index.md'), activeMatch: `^/${prefix}api/` },
      link(words.changelog, 'CHANGELOG.md'),
    ],
    sidebar: { [`/${prefix}api/`]: apiSidebar(pages, prefix, words.api), [`/${prefix}`]: sidebar },
  };
}

export const contentsOf = (pages, prefix = '') =>
  sectionsOf(
    pages.find(({ route }) => route === `${prefix}docs/index.md`),
    pages,
  );

export function navigationOf(pages) {
  const [english, chinese] = [contentsOf(pages), contentsOf(pages, CHINESE)];
  const others = manualSidebar(untranslatedSections(english, chinese)).map((section) => ({ ...section, collapsed: true }));
  return {
    en: localeNavigation(pages, '', labels.en, manualSidebar(english)),
    zh: localeNavigation(pages, CHINESE, labels.zh, [
      ...manualSidebar(chinese),
      { text: labels.zh.untranslated, collapsed: true, items: others },
    ]),
  };
}
