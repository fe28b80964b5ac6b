import { ListenerConflictError } from '../../common/errors.js';
import type { NamedTransactionListener } from './transaction-listener.js';

/** The transaction listeners of one connection. Selects the one for a message. */
export class TransactionListenerTable {
  private readonly byName = new Map<string, NamedTransactionListener>();

  /** @throws ListenerConflictError when two listeners have the same name or match the same messages; it names both */
  constructor(listeners: readonly NamedTransactionListener[]) {
    for (const listener of listeners) {
      const namesake = this.byName.get(listener.name);
      if (namesake !== undefined)
        throw conflict(
          namesake,
          listener,
          `have the same name, ${listener.name}: give each a unique name, so that transaction checks can find the right listener after a restart`,
        );
      const rival = [...this.byName.values()].find((other) => overlap(other, listener));
      if (rival !== undefined) {
        const place = [listener.topic, listener.tag ?? rival.tag].filter((part) => part !== undefined).join(':');
        throw conflict(rival, listener, `both handle messages sent to ${place}, but a transaction can have only one listener`);
      }
      this.byName.set(listener.name, listener);
    }
  }

  get all(): readonly NamedTransactionListener[] {
    return [...this.byName.values()];
  }

  find(name: string | undefined, topic: string, tag: string | undefined): NamedTransactionListener | undefined {
    if (name !== undefined) return this.byName.get(name);
    return this.all.find((listener) => listener.topic === topic && (listener.tag === undefined || listener.tag === tag));
  }

  /** @throws Error without a matching listener */
  choose(name: string | undefined, topic: string, tag: string | undefined): NamedTransactionListener {
    const found = this.find(name, topic, tag);
    if (found !== undefined) return found;
    const known = this.all.map((listener) => listener.name).join(', ') || 'none';
    const wanted = name === undefined ? `for ${tag === undefined ? topic : `${topic}:${tag}`}` : `with the name ${name}`;
    throw new Error(`there is no @TransactionListener ${wanted}; available listeners: ${known}`);
  }
}

function overlap(a: NamedTransactionListener, b: NamedTransactionListener): boolean {
  if (a.topic === undefined || a.topic !== b.topic) return false;
  return a.tag === undefined || b.tag === undefined || a.tag === b.tag;
}

const conflict = (a: NamedTransactionListener, b: NamedTransactionListener, reason: string) =>
  new ListenerConflictError(`the transaction listeners ${a.className} and ${b.className} ${reason}`);
