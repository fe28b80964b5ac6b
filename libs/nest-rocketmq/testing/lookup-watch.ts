import { randomUUID } from 'node:crypto';

/**
 * Finds out whether an address leads to the servers of a test, by watching them for the lookup of a random topic. The topic does not have to
 * exist and the lookup may be refused, so this needs neither credentials nor a running master.
 */
export class LookupWatch {
  private readonly awaited = new Set<string>();

  /** The servers call this for each request. */
  before(request: { readonly ext: ReadonlyMap<string, string> }): void {
    // A client may put its namespace in front of the topic.
    for (const topic of this.awaited) if (request.ext.get('topic')?.endsWith(topic) === true) this.awaited.delete(topic);
  }

  async receives(lookUp: (topic: string) => Promise<unknown>): Promise<boolean> {
    const topic = `rocketmq-testing-${randomUUID()}`;
    this.awaited.add(topic);
    try {
      await lookUp(topic);
      return !this.awaited.has(topic);
    } finally {
      this.awaited.delete(topic);
    }
  }
}
