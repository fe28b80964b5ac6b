import { BadRequestException, HttpException } from '@nestjs/common';
import { RpcException } from '@nestjs/microservices';
import { jsonCodec } from './codec.js';

const written = (payload: unknown): unknown => JSON.parse(jsonCodec.encode(payload).toString());
const errorWith = (message: string, fields: object) => Object.assign(new Error(message), fields);

describe('an error in a payload', () => {
  const request: Record<string, unknown> = { headers: { authorization: 'Bearer secret' } };
  request.socket = { request };

  it.each([
    ['a plain error', new TypeError('declined'), { name: 'TypeError', message: 'declined' }],
    [
      'a failed query',
      errorWith('invalid input syntax for type uuid: "secret"', {
        code: '22P02',
        severity: 'ERROR',
        query: 'INSERT',
        parameters: ['secret'],
      }),
      { name: 'Error', message: 'invalid input syntax for type uuid: "***"', code: '22P02' },
    ],
    [
      'an error of Axios',
      errorWith('status 401', { code: 'ERR_BAD_REQUEST', config: {}, toJSON: () => ({ config: request.headers }) }),
      { name: 'Error', message: 'status 401', code: 'ERR_BAD_REQUEST' },
    ],
    ['an error with a cyclic request', errorWith('hang up', { request }), { name: 'Error', message: 'hang up' }],
    [
      'an error of the application with its own form',
      errorWith('invalid', { toJSON: () => ({ field: 'sku', cause: new Error('empty') }) }),
      { field: 'sku', cause: { name: 'Error', message: 'empty' } },
    ],
    [
      'an HttpException',
      new BadRequestException(['sku is empty'], { cause: new Error('secret'), description: 'Invalid' }),
      {
        name: 'BadRequestException',
        message: 'Bad Request Exception',
        status: 400,
        response: { statusCode: 400, message: ['sku is empty'], error: 'Invalid' },
      },
    ],
    [
      'an RpcException',
      new RpcException({ message: 'declined', limit: 5, cause: errorWith('hang up', { request }) }),
      { name: 'Error', message: 'declined', error: { message: 'declined', limit: 5, cause: { name: 'Error', message: 'hang up' } } },
    ],
    [
      'an exception with cyclic content',
      new HttpException(request, 502),
      { name: 'HttpException', message: 'Http Exception', status: 502 },
    ],
  ])('is written without its secrets: %s', (_, error, expected) => {
    expect([written(error), written({ failures: [{ error }] })]).toEqual([expected, { failures: [{ error: expected }] }]);
  });

  it('does not hide a value that JSON would lose', () => {
    expect(() => written({ error: new Error('failed'), tags: new Set([1]) })).toThrow('the field tags of the payload is a Set');
  });
});
