import { BadRequestException } from '@nestjs/common';
import { errorText } from './errors.js';

describe('saidBy', () => {
  it.each([
    [
      'what a validation pipe lists',
      new BadRequestException(['id must be a number', 'total must not be negative']),
      'id must be a number; total must not be negative',
    ],
    ['the message of an exception without a list', new BadRequestException('no order'), 'no order'],
    ['the message of an exception whose list is empty', new BadRequestException([]), 'Bad Request Exception'],
    ['the message of an exception with a text', new BadRequestException({ reason: 'odd' }), 'Bad Request Exception'],
    ['the members of an AggregateError without a message', new AggregateError([new Error('a'), new Error('b')]), 'a, b'],
    [
      "the server's message of an error that Knex has prefixed with the statement",
      Object.assign(new Error("insert into `a` values ('x') - Duplicate entry 'x' for key 'k'"), {
        sqlMessage: "Duplicate entry 'x' for key 'k'",
      }),
      "Duplicate entry '***' for key 'k'",
    ],
    [
      "the server's message without the values and details that MikroORM 6 adds",
      Object.assign(new Error(`update "a" set n = n - m where b = E'x\\' - y: z' - deadlock detected\n - detail: x - y`), {
        code: '40P01',
        severity: 'ERROR',
      }),
      'deadlock detected',
    ],
    [
      'the loss of a connection without the statement',
      new Error(`insert into "a" ("b") values ('x - y') - Connection terminated`),
      'Connection terminated',
    ],
    ['a sentence that begins like a statement', new Error('update failed - try again'), 'update failed - try again'],
    [
      "the reason of Prisma's validation error, without the arguments",
      Object.assign(new Error('\nInvalid `prisma.a.create()` invocation:\n\n{ data: { b: "x" } }\n\nArgument `id` is missing.'), {
        name: 'PrismaClientValidationError',
      }),
      'Argument `id` is missing.',
    ],
    [
      "a copy of drizzle's message without its parameters",
      new Error('Failed query: select $1\nparams: x'),
      'Failed query: select $1\nparams: ***',
    ],
    [
      "a copy of PostgreSQL's message without its value",
      new Error('value "41" is out of range for type a'),
      'value "***" is out of range for type a',
    ],
    ["the application's own message about a duplicate", new Error("Duplicate entry 'a' in row 7"), "Duplicate entry 'a' in row 7"],
    ["the application's own message about a value", new Error("Incorrect coupon value: 'a'"), "Incorrect coupon value: 'a'"],
    ['the message of any error', new TypeError('wrong'), 'wrong'],
  ])('is %s', (_what, error, text) => {
    expect(errorText(error)).toBe(text);
  });
});
