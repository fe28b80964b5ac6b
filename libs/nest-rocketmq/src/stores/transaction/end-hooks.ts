/** Work that waits for the end of a transaction. */
export type EndHook = (isCommitted: boolean) => unknown;

/** Runs the hooks one at a time. An error is only reported, because the transaction has ended and a later hook may have to release a lock. */
export async function runEndHooks(
  hooks: readonly EndHook[],
  isCommitted: boolean,
  onError: (text: string, error: unknown) => void,
): Promise<void> {
  for (const hook of hooks) {
    try {
      await hook(isCommitted);
    } catch (error) {
      onError('an afterCommit or afterCompletion hook failed', error);
    }
  }
}
