import type { JavaSendResult } from '../kit/java-driver-lines.js';
import { JavaDriver } from '../kit/java-driver.js';
import { Auditor } from '../faults/auditor.js';
import type { Load } from './fault-run.js';
import { until, type SetWatch } from './set-watch.js';

const topic = 'from-java';
const BATCH = 3;

/** A producer and a push consumer of Apache's client on one queue. */
export class JavaLoad implements Load {
  private driver: JavaDriver | undefined;
  private readonly acknowledged: JavaSendResult[] = [];
  private acknowledgedAt = 0;
  private isSending = true;
  private sending: Promise<void> | undefined;

  constructor(private readonly namesrvAddr: string) {}

  async start(watch: SetWatch): Promise<void> {
    await watch.createTopic(topic);
    const driver = (this.driver = await JavaDriver.start('5.5.1', this.namesrvAddr));
    await driver.routed(topic);
    await driver.producer({ name: 'sender', timeoutMs: 3000 });
    await driver.consumer({ name: 'reader', group: 'java-readers', topic, from: 'first' });
    this.sending = this.keepSending(driver);
  }

  goesOnSince(timeMs: number): boolean {
    return this.acknowledgedAt > timeMs;
  }

  async verify(brokers: readonly string[]): Promise<number> {
    this.isSending = false;
    await this.sending;
    const isEmpty = (missing: readonly unknown[]) => missing.length === 0;
    await until('the consumer has all', () => this.missingIn(this.driver?.received('reader') ?? []), isEmpty);
    for (const address of brokers) await until(`${address} has all`, async () => this.missingIn(await queueAt(address)), isEmpty);
    return this.acknowledged.length;
  }

  async stop(): Promise<void> {
    this.isSending = false;
    await this.sending;
    await this.driver?.stop();
  }

  /** The acknowledged messages that are not at the offset which their acknowledgement has named. */
  private missingIn(messages: readonly { readonly queueOffset: number; readonly keys?: string | undefined }[]): string[] {
    const found = new Map(messages.map(({ queueOffset, keys }) => [queueOffset, keys]));
    return this.acknowledged.filter(({ queueOffset, keys }) => found.get(queueOffset) !== keys).map(({ keys }) => keys);
  }

  private async keepSending(driver: JavaDriver): Promise<void> {
    for (let first = 0; this.isSending; first += BATCH) {
      const beganMs = performance.now();
      const { results } = await driver.send({ name: 'sender', topic, prefix: 'java', first, count: BATCH, pauseMs: 20 });
      const acknowledged = results.filter(({ status }) => status === 'SEND_OK');
      this.acknowledged.push(...acknowledged);
      if (acknowledged.length > 0) this.acknowledgedAt = beganMs;
    }
  }
}

async function queueAt(address: string) {
  const auditor = new Auditor(address);
  const messages: { queueOffset: number; keys: string }[] = [];
  await auditor.read({ topic, queueId: 0 }, 0, ({ queueOffset, body }) => messages.push({ queueOffset, keys: body.toString().trim() }));
  await auditor.close();
  return messages;
}
