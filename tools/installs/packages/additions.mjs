// Applies a `diff` block of the manual to a file that `nest new` has generated.
import assert from 'node:assert/strict';

const tokensOf = (lines) => lines.join('\n').match(/\w+|\S/g) ?? [];

/** Whether the new lines contain all tokens of the old ones, in the same order. */
function keepsAll(before, after) {
  const missing = tokensOf(before);
  for (const token of tokensOf(after)) if (token === missing[0]) missing.shift();
  return missing.length === 0;
}

/**
 * @param diff the lines of the block, in which ` ...` separates the hunks
 * @throws AssertionError if a hunk does not match exactly one place, or if it removes code
 */
export function withAdditions(code, diff) {
  let result = `\n${code}`;
  for (const hunk of diff.join('\n').split('\n ...\n')) {
    const without = (sign) => hunk.split('\n').flatMap((line) => (line.startsWith(sign) ? [] : [line.slice(1)]));
    const [before, after] = [without('+'), without('-')];
    assert.ok(keepsAll(before, after), `this change removes generated code:\n${hunk}`);
    const parts = result.split(`\n${before.join('\n')}\n`);
    assert.equal(parts.length, 2, `this change does not match exactly one place:\n${hunk}\n\nThe file is:\n${code}`);
    result = parts.join(`\n${after.join('\n')}\n`);
  }
  return result.slice(1);
}
