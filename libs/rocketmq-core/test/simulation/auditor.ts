import { inspectRecord } from '../../src/protocol/index.js';
import type { Machine } from './machine.js';

export interface Sighting {
  readonly queueId: number;
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly body: string;
  /** A delayed message gets its place in the queue later, and may get several. */
  readonly isDelayed?: boolean;
}

function holds(machine: Machine, { physicalOffset, body }: Sighting): boolean {
  const { bytes, position } = machine.segmentAt(physicalOffset);
  const record = inspectRecord(bytes, position, { physicalOffset, checkCrc: true });
  return record.kind === 'record' && record.body.toString().trimEnd() === body;
}

/** Checks the promises of a set against the answers that clients get and the bytes on the disks. */
export class Auditor {
  /** The first broken promise. */
  violation: string | undefined;
  readonly acknowledged: (Sighting & { readonly epoch: number })[] = [];
  readonly ledEpochs = new Set<number>();
  private readonly bodies = new Map<string, string>();

  /** @param isVolatile whether a power cut may take reported bytes, as with ASYNC_FLUSH */
  constructor(
    private readonly machines: readonly Machine[],
    private readonly isVolatile: boolean,
  ) {}

  fail(violation: string): void {
    this.violation ??= violation;
  }

  shown(machine: Machine, { queueId, queueOffset, body }: Sighting): void {
    const place = `offset ${queueOffset} of queue ${queueId}`;
    const earlier = this.bodies.get(place) ?? body;
    if (earlier !== body) this.fail(`two values: ${place} was ${earlier}, and is ${body} at ${machine.host}`);
    this.bodies.set(place, body);
  }

  acknowledge(master: Machine, message: Sighting, sentMs: number): void {
    this.acknowledged.push({ ...message, epoch: master.ledEpoch });
    if (message.isDelayed !== true) this.shown(master, message);
    const copies = this.machines.filter((one) => holds(one, message) || (this.isVolatile && one.powerCutMs >= sentMs));
    if (copies.length < 2) this.fail(`too few copies: ${master.host} acknowledges ${message.body} with ${copies.length}`);
    const lacking = this.machines.find((one) => !copies.includes(one) && this.isElectable(one));
    if (lacking !== undefined) this.fail(`not in sync: ${lacking.host} could be elected without the acknowledged ${message.body}`);
    for (const one of this.machines) if (one.isLeading && one.ledEpoch > master.ledEpoch) this.checkMaster(one);
  }

  /** A single controller may be behind or ahead, so a replica counts only if all of them list it. */
  private isElectable({ brokerId }: Machine): boolean {
    const controllers = this.machines.filter(({ hasController }) => hasController);
    return controllers.every(({ running }) => running?.controller?.status()?.sets[0]?.inSync.includes(brokerId) === true);
  }

  elected(master: Machine): void {
    if (this.ledEpochs.has(master.ledEpoch)) this.fail(`epoch ${master.ledEpoch} begins twice`);
    this.ledEpochs.add(master.ledEpoch);
    this.checkMaster(master);
  }

  private checkMaster(master: Machine): void {
    const lost = this.acknowledged.find((message) => message.epoch < master.ledEpoch && !holds(master, message));
    if (lost !== undefined) this.fail(`lost: ${master.host} leads epoch ${master.ledEpoch} without ${lost.body} of epoch ${lost.epoch}`);
  }

  /** @param bodies all that a consumer gets from the machine */
  checkReadable(machine: Machine, bodies: ReadonlySet<string>): void {
    const missing = [...this.bodies.values(), ...this.acknowledged.map(({ body }) => body)].find((body) => !bodies.has(body));
    if (missing !== undefined) this.fail(`lost: ${missing} was acknowledged or read, but ${machine.host} does not serve it`);
  }
}
