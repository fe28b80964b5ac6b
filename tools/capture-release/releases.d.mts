export function releasedPath(release: string, ...path: readonly string[]): string;
export function releasedJson<T = unknown>(release: string, ...path: readonly string[]): T;
export function releases(): string[];
export function lastRelease(): string;
export function isSince(release: string, first: string): boolean;
export function releasesSince(part: string): string[];
