/** What a framework that mounts the console knows about a request. */
export interface Mount {
  /** The start of the request's path that leads to the console, such as `/admin/rocketmq`. Default: none. */
  readonly basePath?: string;
  /** The body, when a parser has consumed the request. */
  readonly body?: unknown;
}
