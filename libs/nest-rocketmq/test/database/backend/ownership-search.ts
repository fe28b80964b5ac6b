// Generates programs from the ways to begin, pass on, nest and end a transaction of the application. Each message announces one write, and the database
// is the judge: a message is delivered only if its write has committed, and after a rollback it may be held back instead.
import { setImmediate } from 'node:timers/promises';
import { fc } from '../../../../rocketmq-core/test/kit/fast-check.js';
import type { RocketMQOutbox, RocketMQTemplate } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';

export const PROGRAMS = 18;
const AT_ONCE = 2;

export type Write = (id: string) => PromiseLike<unknown>;
export type Way = (work: (write: Write, nested?: Way) => Promise<void>) => Promise<unknown>;

export interface OwnershipStage {
  readonly topic: string;
  /** Those of two instances of the application, which share the outbox. */
  readonly templates: readonly [RocketMQTemplate, RocketMQTemplate];
  readonly outbox: Pick<RocketMQOutbox<unknown>, 'listFailed'>;
  readonly ways: readonly Way[];
  /** Writes through the ordinary client. */
  readonly writeElsewhere: Write;
  readonly written: () => Promise<string[]>;
  /** Waits for the relay, and returns the payloads of the topic. */
  readonly published: () => Promise<string[]>;
}

/** The way of an application whose helper returns an open transaction. */
export const inHelper =
  (open: () => Promise<{ readonly write: Write; end(isCommit: boolean): Promise<unknown> }>): Way =>
  async (work) => {
    const opened = await open();
    try {
      await work(opened.write);
    } catch (error) {
      await opened.end(false);
      throw error;
    }
    await opened.end(true);
  };

const FORMS = ['plain', 'send first', 'service', 'unawaited', 'parallel', 'elsewhere', 'late'] as const;

interface Block {
  readonly steps: readonly (Block | (typeof FORMS)[number])[];
  readonly fails: boolean;
}

function block(depth: number): fc.Arbitrary<Block> {
  const form = fc.constantFrom(...FORMS);
  const steps: fc.Arbitrary<Block['steps'][number]> = depth > 0 ? fc.oneof(form, form, block(depth - 1)) : form;
  return fc.record({ steps: fc.array(steps, { minLength: 1, maxLength: 3 }), fails: fc.boolean() });
}

const declined = new Error('declined');
const hasRollback = ({ steps, fails }: Block): boolean => fails || steps.some((step) => typeof step === 'object' && hasRollback(step));

class Program {
  /** The messages with the program's key, in the order of their calls. */
  readonly keyed: string[] = [];
  readonly plain: string[] = [];
  readonly ids: string[] = [];
  readonly faults: string[] = [];
  private readonly tasks: Promise<unknown>[] = [];
  private readonly ended = signal();

  constructor(
    private readonly stage: OwnershipStage,
    readonly name: string,
  ) {}

  async run(body: Block, way: Way): Promise<void> {
    await this.block(body, way);
    this.ended.fire();
    await Promise.all(this.tasks);
    for (const template of this.stage.templates.toReversed()) {
      const id = this.nextId('outside');
      this.plain.push(id);
      if ((await this.send(id, true, template)) === -1) this.faults.push(`${id} has resolved without an offset`);
    }
  }

  private async block({ steps, fails }: Block, way: Way, onOpen?: () => Promise<unknown>): Promise<void> {
    const work: Parameters<Way>[0] = async (write, nested) => {
      await onOpen?.();
      for (const step of steps) await (typeof step === 'string' ? this.step(step, write) : nested && this.nest(step, write, nested));
      if (fails) throw declined;
    };
    await way(work).catch((error: Error) => error === declined || Promise.reject(error));
  }

  /** Code of the outer transaction sends while the savepoint is open. */
  private async nest(inner: Block, write: Write, nested: Way): Promise<void> {
    const [id, opened] = [this.nextId('beside'), signal()];
    await write(id);
    const sent = opened.fired.then(() => this.send(id, true));
    await this.block(inner, nested, () => (opened.fire(), sent));
  }

  private async step(form: (typeof FORMS)[number], write: Write): Promise<unknown> {
    const id = this.nextId(form);
    const service = () => setImmediate().then(() => write(id));
    if (form === 'parallel') return Promise.all([service(), this.send(id, false)]);
    if (form === 'send first') return this.send(id, true).then(() => write(id));
    await (form === 'service' ? service() : form === 'elsewhere' ? this.stage.writeElsewhere(id) : this.task(form, id, write));
    return form === 'late' || form === 'unawaited' ? undefined : this.send(id, true);
  }

  private async task(form: string, id: string, write: Write): Promise<void> {
    await write(id);
    if (form === 'late') this.tasks.push(this.ended.fired.then(() => this.send(id, false)));
    if (form === 'unawaited') this.tasks.push(this.send(id, true));
  }

  private nextId(form: string): string {
    const id = `${this.name}/${this.ids.length} ${form}`;
    this.ids.push(id);
    return id;
  }

  private send(id: string, hasKey: boolean, template = this.stage.templates[0]): Promise<number> {
    if (hasKey) this.keyed.push(id);
    const options = { properties: { id }, timeoutMs: 60_000, ...(hasKey && { shardingKey: this.name }) };
    return template.send(this.stage.topic, id, options).then(
      ({ queueOffset }) => queueOffset,
      (error: Error) => this.faults.push(`${id} has rejected with ${error.name}`),
    );
  }
}

/** @returns the violations */
export async function searchOwnership(stage: OwnershipStage, seed: number): Promise<string[]> {
  const bodies = await fc.sample<Block>(block(2), { seed, numRuns: PROGRAMS, plugins: [fc.unbiased()] });
  const cases = bodies.map((body, at) => ({ body, way: at % stage.ways.length, program: new Program(stage, String(at)) }));
  const waiting = [...cases];
  const work = async () => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const { program, body, way } = next;
      // Like a request, each program has a context of its own.
      await setImmediate().then(() => program.run(body, stage.ways[way] as Way));
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  const [published, written] = [await stage.published(), await stage.written()];
  const held = (await stage.outbox.listFailed({ limit: 1000 })).messages.map(({ attributes }) => attributes.properties?.id);
  return cases.flatMap(({ body, way, program: { ids, keyed, plain, faults } }) => {
    for (const id of ids) {
      const [copies, isTrue] = [published.filter((one) => one === id).length, written.includes(id) || plain.includes(id)];
      if (copies > Number(isTrue)) faults.push(`${id} was delivered wrongly`);
      if (isTrue && copies === 0 && !(hasRollback(body) && held.includes(id))) faults.push(`${id} is lost`);
    }
    const order = published.filter((id) => keyed.includes(id));
    if (order.join() !== keyed.filter((id) => order.includes(id)).join()) faults.push(`the order is ${order.join()}`);
    return faults.map((fault) => `${fault}, in way ${way} of ${JSON.stringify(body)}`);
  });
}
