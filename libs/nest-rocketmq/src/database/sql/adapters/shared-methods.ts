// The watch for a COMMIT needs methods that an adapter has already replaced. It takes over the calls of that replacement, instead of wrapping it again.
import { isSameObject } from '../../../common/proxies.js';
import { override, type Method, type Methods } from './pools.js';
import type { NoInfer } from 'rocketmq-core/internal/base';

const SHARED = Symbol.for('nest-rocketmq.shared-methods');

interface SharedMethod {
  /** What the adapter does with a call. */
  readonly direct: Method;
  /** While it is set, it gets the calls instead, and passes them on to `direct`. */
  detour: Method | undefined;
}

type Holder = { readonly [SHARED]?: Map<string, SharedMethod> };

export const sharedMethodOf = (target: object, name: string): SharedMethod | undefined => (target as Holder)[SHARED]?.get(name);

/** Replaces a method of one object for good. A call with another receiver takes no detour. */
export function overrideShared<Name extends string>(target: Methods<NoInfer<Name>> & Holder, name: Name, direct: Method): void {
  const shared: SharedMethod = { direct, detour: undefined };
  override<Holder, typeof SHARED>(target, SHARED, (target[SHARED] ?? new Map<string, SharedMethod>()).set(name, shared));
  override<Methods<Name>, Name>(target, name, function (this: unknown, ...args) {
    return shared.detour !== undefined && isSameObject(this, target) ? shared.detour(...args) : direct.apply(this, args);
  });
}
