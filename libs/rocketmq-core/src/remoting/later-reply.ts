import type { Command } from '../protocol/index.js';
import type { Reply } from './reply.js';

// Method syntax makes the parameters bivariant, so that a handler of one command also fits where any command is expected.
export interface ReplyListener<C extends Command> {
  settled(reply: Reply<C>): void;
  failed(error: unknown): void;
}

/**
 * A reply that a handler gives later, for requests that come often. It is one object; a promise would add a second one for its reaction and a turn
 * of the microtask queue. It settles once and has one listener, which it calls at once if it has already settled.
 */
export class LaterReply<C extends Command> implements PromiseLike<Reply<C>> {
  private outcome: { readonly reply: Reply<C> } | { readonly error: unknown } | undefined;
  private listener: ReplyListener<C> | undefined;

  settle(reply: Reply<C>): void {
    if (this.listener === undefined) this.outcome = { reply };
    else this.listener.settled(reply);
  }

  /** @param error becomes the response, as if the handler had thrown it */
  fail(error: unknown): void {
    if (this.listener === undefined) this.outcome = { error };
    else this.listener.failed(error);
  }

  whenSettled(listener: ReplyListener<C>): void {
    this.listener = listener;
    if (this.outcome === undefined) return;
    if ('reply' in this.outcome) listener.settled(this.outcome.reply);
    else listener.failed(this.outcome.error);
  }

  /** Makes `await` work, for callers where speed does not matter. */
  then<A = Reply<C>, B = never>(
    settled?: ((reply: Reply<C>) => A | PromiseLike<A>) | null,
    failed?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    return new Promise<Reply<C>>((resolve, reject) => this.whenSettled({ settled: resolve, failed: reject })).then(settled, failed);
  }
}

/** Settles a reply with what `work` returns or throws, as the dispatcher does for a handler. */
export function settleWith<C extends Command>(later: LaterReply<C>, work: () => Reply<C> | PromiseLike<Reply<C>>): void {
  try {
    const reply = work();
    if ('then' in reply) reply.then(later.settle.bind(later), later.fail.bind(later));
    else later.settle(reply);
  } catch (error) {
    later.fail(error);
  }
}
