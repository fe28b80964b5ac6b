/** Orders the values of a register: by the term of the leader that wrote them, then by index. */
export interface Version {
  readonly term: number;
  readonly index: number;
}

/** What a node must find again after a crash. */
export interface DurableState<T> {
  readonly term: number;
  readonly vote?: string | undefined;
  readonly version: Version;
  readonly value: T;
}

export const compareVersions = (a: Version, b: Version): number => a.term - b.term || a.index - b.index;
