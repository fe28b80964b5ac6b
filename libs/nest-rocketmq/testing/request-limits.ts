/** Long enough that `advance` does not time out a running request, nor a slave. */
export const REQUEST_TIMEOUT_MS = 60_000;

/** Administration calls ignore `mqClientApiTimeoutMs`, and one step of `advance` can be longer than their default timeout. */
export const ADMIN_LIMITS = { timeoutMs: REQUEST_TIMEOUT_MS } as const;
