import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { buffer } from 'node:stream/consumers';
import type { ErrorBody, Input, Output, Route } from '../../src/api/index.js';

interface RawRequest {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

interface RawResponse {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export const changeHeaders = { 'X-RocketMQ-Console': '1', 'Content-Type': 'application/json' };

/** Calls the console as its page does, and keeps the cookie. Unlike `fetch`, it sends any header and path unchanged. */
export class ApiClient {
  cookie = '';

  constructor(
    readonly url: string,
    private readonly headers: RawRequest['headers'] = {},
  ) {}

  async raw(path: string, { method, headers, body }: RawRequest = {}): Promise<RawResponse> {
    const options = {
      path: new URL(this.url).pathname + path,
      method,
      headers: { cookie: this.cookie, ...this.headers, ...headers },
      agent: false,
    };
    const [response] = (await once(request(this.url, options).end(body), 'response')) as [IncomingMessage];
    this.cookie = response.headers['set-cookie']?.[0]?.split(';')[0] ?? this.cookie;
    return { status: response.statusCode, headers: response.headers, text: (await buffer(response)).toString() };
  }

  /** @throws an error with the `status` and the fields of the failure */
  async call<R extends Route>(route: R, input?: Input<R>): Promise<Output<R>> {
    const [method, path] = route.split(' ') as [string, string];
    const query = new URLSearchParams(
      Object.entries((input ?? {}) as Record<string, string | number | undefined>).flatMap(([name, value]): [string, string][] =>
        value === undefined ? [] : [[name, String(value)]],
      ),
    );
    const {
      status = 0,
      headers,
      text,
    } = await (['POST', 'PUT'].includes(method)
      ? this.raw(`api/${path}`, { method, headers: changeHeaders, body: JSON.stringify(input) })
      : this.raw(`api/${path}?${query.toString()}`, { method, headers: { 'X-RocketMQ-Console': '1' } }));
    const output: unknown = headers['content-type']?.includes('json') ? JSON.parse(text) : text;
    if (status >= 400) throw Object.assign(new Error(), (output as ErrorBody).error, { status });
    return output as Output<R>;
  }
}
