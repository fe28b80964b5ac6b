import { withAdditions } from './packages/additions.mjs';

const code = "import a from 'a';\nstart({\n  imports: [A],\n});\n";

describe('a diff block of the tutorial', () => {
  it('adds lines and extends a line', () => {
    const diff = [" import a from 'a';", "+import b from 'b';", ' ...', '-  imports: [A],', '+  imports: [A, B],'];
    expect(withAdditions(code, diff)).toBe("import a from 'a';\nimport b from 'b';\nstart({\n  imports: [A, B],\n});\n");
  });

  it.each([
    ['removes generated code', ['-  imports: [A],', '+  imports: [B],']],
    ['does not match exactly one place', [' stop({', '+  now: true,']],
  ])('is refused if it %s', (error, diff) => {
    expect(() => withAdditions(code, diff)).toThrow(error);
  });
});
