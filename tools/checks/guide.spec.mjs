import { guideViolations, guideWords } from './guide.mjs';

const index = '1. [Tutorial](start.md): first.\n2. [Sending](nest/sending.md)\n\n- [Options](reference/options.md)\n';
const words = (count) => 'word '.repeat(count);
const tutorial = (count) => `${words(count - 2)}\nNext: [Sending](nest/sending.md)\n`;
const manual = (changes) =>
  new Map(
    Object.entries({
      'docs/README.md': index,
      'docs/zh-CN/README.md': index,
      'docs/start.md': tutorial(11_000),
      'docs/nest/sending.md': words(1000),
      'docs/reference/options.md': words(20_000),
      ...changes,
    }),
  );

describe('the check of the guide', () => {
  it('accepts a guide at its limits, and does not limit the other pages', () => {
    expect(guideViolations(manual())).toEqual([]);
  });

  it('counts code and the cells of tables, but not their markup', () => {
    const page = '# One\n\n<!-- code: a.ts -->\n\n```ts\ntwo();\n```\n\n| three |\n| --- |\n';
    expect(guideWords(manual({ 'docs/start.md': '', 'docs/nest/sending.md': page }))).toBe(3);
  });

  it.each([
    ['the guide has 12001 words', { 'docs/start.md': tutorial(11_001) }],
    ['sending.md has 1001 words', { 'docs/start.md': tutorial(2), 'docs/nest/sending.md': words(1001) }],
    ['start.md does not end with', { 'docs/start.md': '\nNext: [Options](reference/options.md)\n' }],
    ['more.md is in the folder of the guide', { 'docs/nest/more.md': '' }],
    ['the Chinese guide', { 'docs/zh-CN/README.md': index.replace('nest/', '../nest/') }],
  ])('reports "%s"', (violation, changes) => {
    expect(guideViolations(manual(changes))).toEqual([expect.stringContaining(violation)]);
  });
});
