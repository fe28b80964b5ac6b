// Queries join below Prisma's runtime, which would tell its middleware that each of them runs alone and commits at once. A cache would then keep rows
// that are rolled back. The hooks of Prisma's middleware contract suffice to correct both reports, so no method of the runtime is replaced.
import type { FindTransaction, GuardedTransaction } from '../base/interception.js';

/** Prisma creates one for each activity, which is a statement, a call of the ORM or a transaction, and passes it to every middleware. */
interface Context {
  readonly parent?: Context;
  inTransaction: () => boolean;
  state: (key: unknown) => object;
}

interface Finalized {
  readonly outcome: 'committed' | 'rolled-back' | 'unknown';
}

export interface Middleware {
  readonly name: string;
  activityStarted?(activity: unknown, context: Context): unknown;
  activityFinalized?(activity: unknown, result: Finalized, context: Context): unknown;
}

type Owners = WeakMap<Context, GuardedTransaction>;

/** Prisma clears its own states as soon as it regards the activity as finalized. */
function lastingStates(): Context['state'] {
  const states = new Map<unknown, object>();
  return (key) => {
    if (!states.has(key)) states.set(key, {});
    return states.get(key) as object;
  };
}

/** The activities of a transaction object have its transaction as their parent, so Prisma already reports them correctly. */
const joinMarker = (owners: Owners, find: FindTransaction): Middleware => ({
  name: 'nest-rocketmq',
  activityStarted(_, context) {
    const owner = context.parent === undefined ? find() : owners.get(context.parent);
    if (owner === undefined) return;
    owners.set(context, owner);
    Object.assign(context, { inTransaction: () => true, state: lastingStates() });
  },
});

/** Returns a view of the middleware that learns the outcome of a joined activity when the real transaction has ended. */
function finalizedAtEnd(middleware: Middleware, owners: Owners): Middleware {
  const finalize = middleware.activityFinalized?.bind(middleware);
  if (finalize === undefined) return middleware;
  const activityFinalized: typeof finalize = (activity, result, context) => {
    const owner = owners.get(context);
    if (owner === undefined) return finalize(activity, result, context);
    const undone = (): Finalized => ({ outcome: owner.state.hasFailed && owner.state.hasBegunCommit ? 'unknown' : 'rolled-back' });
    return owner.effects.afterCompletion((isCommitted) => finalize(activity, isCommitted ? result : undone(), context));
  };
  // The middleware may be frozen, or have private fields.
  const get = (_: Middleware, name: string | symbol): unknown => {
    const member: unknown = Reflect.get(middleware, name);
    return name === 'activityFinalized' ? activityFinalized : typeof member === 'function' ? member.bind(middleware) : member;
  };
  return new Proxy<Middleware>({ name: middleware.name }, { get });
}

/** @param chain the runtime's own copy of the client's middleware */
export function joinMiddleware(chain: Middleware[], find: FindTransaction): void {
  if (chain.length === 0) return;
  const owners: Owners = new WeakMap();
  chain.splice(0, chain.length, joinMarker(owners, find), ...chain.map((middleware) => finalizedAtEnd(middleware, owners)));
}
