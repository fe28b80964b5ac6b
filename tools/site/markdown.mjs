// Makes VitePress read Markdown as GitHub does. It would otherwise compile `{{ }}` and `<T>` as a template of Vue.
import { anchorOf } from '../checks/translations.mjs';

/** The tags that a page may use. Any other, such as the `<T>` of a type, is text. Staged pages also use `script` and `EnglishPage`. */
const TAG = /^\s*<(?:!--|\/?(?:a|br|details|summary|kbd|sub|sup|img|script|EnglishPage)[\s/>])/;
const ENDS_IN_CHINESE = /[\p{Script=Han}，。；：、）]$/u;
const STARTS_IN_CHINESE = /^[\p{Script=Han}（]/u;

const textOf = (tokens) => tokens.map(({ type, content }) => (type === 'html_inline' ? '' : content)).join('');
/** A Chinese character takes three bytes, and about the room of two letters. */
const isSentence = (text) => Buffer.byteLength(text) > 50;

function escapeVueSyntax(md) {
  const { rules } = md.renderer;
  const { html_inline: inline, html_block: block } = rules;
  rules.html_inline = (tokens, index, ...rest) =>
    TAG.test(tokens[index].content) ? inline(tokens, index, ...rest) : md.utils.escapeHtml(tokens[index].content);
  rules.html_block = (tokens, index, ...rest) =>
    TAG.test(tokens[index].content) ? block(tokens, index, ...rest) : `<p>${md.utils.escapeHtml(tokens[index].content)}</p>\n`;
  const render = md.renderer.render.bind(md.renderer);
  md.renderer.render = (...args) => render(...args).replaceAll('{{', '&#123;&#123;');
}

function drawDiagrams(md) {
  const { fence } = md.renderer.rules;
  md.renderer.rules.fence = (tokens, index, ...rest) =>
    tokens[index].info === 'mermaid'
      ? `<MermaidDiagram source="${encodeURIComponent(tokens[index].content)}" />\n`
      : fence(tokens, index, ...rest);
}

/** A browser shows a line break as a space, which does not belong into a Chinese sentence. */
function joinChineseLines(md) {
  md.renderer.rules.softbreak = (tokens, index) =>
    ENDS_IN_CHINESE.test(tokens[index - 1]?.content) && STARTS_IN_CHINESE.test(tokens[index + 1]?.content) ? '' : '\n';
}

/** Gives each heading also its anchor in the other language, so that the language switch keeps the reader's place. */
function addTranslatedAnchors(md, anchorsByRoute) {
  md.renderer.rules.heading_open = (tokens, index, options, env, renderer) => {
    const headings = tokens.filter(({ type }) => type === 'heading_open');
    const anchors = anchorsByRoute[env.relativePath] ?? [];
    const position = headings.indexOf(tokens[index]);
    const anchor = anchors[position];
    const isFree = anchors.indexOf(anchor) === position && !headings.some((heading) => heading.attrGet('id') === anchor);
    return renderer.renderToken(tokens, index, options) + (isFree ? `<span id="${anchor}"></span>` : '');
  };
}

/** Marks the tables that hold sentences, and gives each cell the title of its column. A phone shows their rows as blocks. */
function labelCells(md) {
  md.renderer.rules.table_open = (tokens, start) => {
    const end = tokens.findIndex(({ type }, index) => index > start && type === 'table_close');
    const table = tokens.slice(start, end);
    const textsAfter = (type) => table.filter((_, index) => table[index - 1]?.type === type).map(({ children }) => textOf(children));
    if (!textsAfter('td_open').some(isSentence)) return '<table tabindex="0">\n';
    const titles = textsAfter('th_open');
    table.filter(({ type }) => type === 'td_open').forEach((cell, index) => cell.attrSet('data-column', titles[index % titles.length]));
    return '<table tabindex="0" class="sentences">\n';
  };
}

/** Each page is rendered for the search of each language and for itself, and highlighting takes most of that time. */
function cacheHighlighting(md) {
  const { highlight } = md.options;
  const cache = new Map();
  md.options.highlight = (...args) => {
    const key = args.join('\0');
    if (!cache.has(key)) cache.set(key, highlight(...args));
    return cache.get(key);
  };
}

/** @param anchorsByRoute for each page that exists in both languages, the anchors of its headings in the other one */
export const markdownOptions = (anchorsByRoute) => ({
  anchor: { slugify: anchorOf },
  attrs: { disable: true },
  config(md) {
    md.disable('emoji');
    md.use(escapeVueSyntax)
      .use(drawDiagrams)
      .use(joinChineseLines)
      .use(addTranslatedAnchors, anchorsByRoute)
      .use(labelCells)
      .use(cacheHighlighting);
  },
});
