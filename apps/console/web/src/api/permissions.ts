import type { Action, Input } from './contract.js';
import { polling, useApi } from './queries.js';
import { useSession } from './session.js';

export type Permission = Input<'GET permissions'> & { readonly action: Action };

/** Whether to offer an action. If the permissions cannot be read, it is offered and the broker decides. */
export function useAllowed({ action, ...names }: Permission): boolean {
  const { readOnly } = useSession();
  const { data, isFetched } = useApi('GET permissions', readOnly ? undefined : names, polling.rare);
  return !readOnly && isFetched && !data?.forbidden.includes(action);
}
