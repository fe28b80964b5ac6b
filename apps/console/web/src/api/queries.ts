import { MutationCache, QueryCache, QueryClient, skipToken, useQuery } from '@tanstack/react-query';
import { call, codeOf } from './call.js';
import type { Input, Route } from './contract.js';

/** Intervals in milliseconds. React Query pauses them while the tab is hidden. */
export const polling = { progress: 500, live: 3000, slow: 15_000, rare: 60_000, never: false } as const;

export function createQueryClient(): QueryClient {
  // The cache still holds what the ended session was allowed to see.
  const onError = (error: Error) => {
    if (codeOf(error) === 'login-required') void resetSession(client);
  };
  const onSuccess: MutationCache['config']['onSuccess'] = (_data, _input, _result, { meta }) => {
    if (!meta?.changesNothing) void client.invalidateQueries();
  };
  // A refused deletion has found messages that its dialog does not show yet.
  const onRefusal = (error: Error) => {
    onError(error);
    for (const route of ['GET topic/pending', 'GET group/pending'] satisfies Route[]) void client.invalidateQueries({ queryKey: [route] });
  };
  const client: QueryClient = new QueryClient({
    queryCache: new QueryCache({ onError }),
    mutationCache: new MutationCache({ onError: onRefusal, onSuccess }),
    // A console on localhost works while the browser reports no network.
    defaultOptions: { queries: { retry: false, networkMode: 'always' }, mutations: { networkMode: 'always' } },
  });
  return client;
}

/** Reads the session again and drops all other responses. */
export async function resetSession(client: QueryClient): Promise<void> {
  await client.refetchQueries({ queryKey: ['GET session'] });
  client.removeQueries({ predicate: ({ queryKey }) => queryKey[0] !== 'GET session' });
}

/** Without `input` the query waits. Whatever its interval, it recovers soon after an outage. */
export function useApi<R extends Route>(route: R, input: Input<R> | undefined, intervalMs: number | false = polling.live) {
  return useQuery({
    queryKey: [route, input],
    queryFn: input === undefined ? skipToken : ({ signal }) => call(route, input, signal),
    refetchInterval: ({ state }) => (state.error && codeOf(state.error).endsWith('-unreachable') ? polling.live : intervalMs),
    refetchOnWindowFocus: intervalMs !== polling.never,
  });
}
