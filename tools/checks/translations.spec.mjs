import { translationViolations } from './translations.mjs';

const english = '# Send\n\n```ts\nsend(order); // waits\n```\n\n## Limits\n\n- `size` is 4: see [limits](#limits) and [more](b.md).\n';
const chinese =
  '# 发送\n\n[English](../a.md) · 本页由模型译自英文版。\n\n```ts\nsend(order); // 等待\n```\n\n## 限制\n\n- 见[更多](../b.md)和[限制](#限制)：`size` 为 4。\n';
const violationsOf = (text) => translationViolations(new Map(Object.entries({ 'docs/a.md': english, 'docs/zh-CN/a.md': text })));

describe('the check of translations', () => {
  it('accepts translated comments and anchors, and another word order', () => {
    expect(violationsOf(chinese)).toEqual([]);
  });

  it('accepts a comment that takes a different number of lines', () => {
    expect(violationsOf(chinese.replace('send(order); // 等待', '// 等待\n// 响应\nsend(order);'))).toEqual([]);
  });

  it.each([
    ['send(order)', 'send()', 'code blocks'],
    ['## 限制', '### 限制', 'headings'],
    ['## 限制', '限制', 'number of headings'],
    ['(#限制)', '(#发送)', 'links below "## Limits"'],
    ['../b.md', '../c.md', 'links'],
    ['`size`', '`length`', 'names'],
    ['4', '5', 'numbers'],
    ['- ', '', 'list items'],
    ['由模型', '', 'a model translated it'],
    ['../a.md', '../gone.md', 'links to its original'],
  ])('reports "%s" changed to "%s"', (before, after, violation) => {
    expect(violationsOf(chinese.replace(before, after))).toEqual([expect.stringContaining(violation)]);
  });

  it('does not mistake the text between indented code blocks for a name', () => {
    const steps = (text) => `1. ${text}\n\n   \`\`\`sh\n   ls\n   \`\`\`\n\n`.repeat(2);
    const pages = { 'docs/a.md': `# A\n\n${steps('Run:')}`, 'docs/zh-CN/a.md': `# A\n\n[English](../a.md) 模型\n\n${steps('执行：')}` };
    expect(translationViolations(new Map(Object.entries(pages)))).toEqual([]);
  });
});
