import { useSyncExternalStore } from 'react';

export type PageName = 'overview' | 'topics' | 'groups' | 'messages' | 'dead-letters' | 'waiting' | 'settings' | 'users';
export type Params = Readonly<Record<string, string | number | boolean | undefined>>;

/** With the leading `?`. Parameters without a value are left out. */
export function queryString(params: object): string {
  const entries = Object.entries(params).filter(([, value]) => value !== undefined && value !== '');
  return entries.length === 0 ? '' : `?${new URLSearchParams(entries.map(([name, value]) => [name, String(value)])).toString()}`;
}

/** Names from the cluster appear only as encoded parameters of the fragment, so they cannot change where a link leads. */
export const href = (page: string, params: Params = {}): string => `#/${page}${queryString(params)}`;

export function navigate(target: string, { replace = false } = {}): void {
  history[replace ? 'replaceState' : 'pushState'](null, '', target);
  dispatchEvent(new HashChangeEvent('hashchange'));
}

function subscribe(onChange: () => void): () => void {
  addEventListener('hashchange', onChange);
  return () => removeEventListener('hashchange', onChange);
}

/** The fragment holds the state of a view, so each view has a link and the server needs no routes for pages. */
export function useRoute() {
  const hash = useSyncExternalStore(subscribe, () => location.hash);
  const [, page = 'overview', search] = /^#\/([^?]+)(.*)$/.exec(hash) ?? [];
  const params: Readonly<Record<string, string | undefined>> = Object.fromEntries(new URLSearchParams(search));
  return {
    page,
    params,
    hrefWith: (changes: Params) => href(page, { ...params, ...changes }),
    /** Adds no entry to the history. */
    update: (changes: Params) => navigate(href(page, { ...params, ...changes }), { replace: true }),
  };
}
