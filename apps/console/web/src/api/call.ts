import { queryString } from '../navigation/route.js';
import type { ErrorBody, ErrorCode, Input, Output, Route } from './contract.js';

export type FailureCode = ErrorCode | 'console-unreachable';

export class ApiError extends Error {
  constructor(
    readonly code: FailureCode,
    message: string,
  ) {
    super(message);
  }
}

export const codeOf = (error: Error): FailureCode => (error instanceof ApiError ? error.code : 'internal');

/** Relative to the page, wherever that is mounted. */
const urlOf = (route: Route, query: object = {}): string => `api/${route.split(' ')[1]}${queryString(query)}`;

async function errorOf(response: Response): Promise<ApiError> {
  const body = (await response.json().catch(() => null)) as Partial<ErrorBody> | null;
  if (body?.error?.code) return new ApiError(body.error.code, body.error.message);
  // A proxy or the host application has answered instead of the console.
  return new ApiError([401, 403].includes(response.status) ? 'forbidden' : 'console-unreachable', `HTTP ${response.status}`);
}

async function request<R extends Route>(route: R, input: Input<R>, signal?: AbortSignal): Promise<Response> {
  const [method] = route.split(' ');
  const hasBody = method === 'POST' || method === 'PUT';
  const response = await fetch(urlOf(route, hasBody ? {} : input), {
    method,
    signal,
    headers: { 'X-RocketMQ-Console': '1', ...(hasBody && { 'Content-Type': 'application/json' }) },
    body: hasBody ? JSON.stringify(input) : undefined,
  }).catch((error: Error) => {
    throw new ApiError('console-unreachable', error.message);
  });
  if (!response.ok) throw await errorOf(response);
  return response;
}

export async function call<R extends Route>(route: R, input: Input<R>, signal?: AbortSignal): Promise<Output<R>> {
  const response = await request(route, input, signal);
  return (response.status === 204 ? undefined : await response.json()) as Output<R>;
}

/** A link to the route would save an error response as the file. */
export async function fetchFile<R extends Extract<Route, `${string}.csv`>>(route: R, input: Input<R>): Promise<Blob> {
  return (await request(route, input)).blob().catch((error: Error) => {
    throw new ApiError('console-unreachable', error.message);
  });
}
