// Generates programs from the ways to start, begin, pass on, nest and end a transaction of the application. Each message announces one write, and the
// database is the judge: a message is delivered if, and only if, its write has committed. A message of code outside every transaction is always
// delivered. The only exceptions are the rows of the table under "Messages that are held back" in docs/reference/nest/outbox.md.
import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { fc } from '../../../../rocketmq-core/test/kit/fast-check.js';
import type { RocketMQOutbox, RocketMQTemplate } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';

export const PROGRAMS = 18;
const AT_ONCE = 2;

export type Write = (id: string) => PromiseLike<unknown>;
export type Open = (work: (write: Write, nested?: Open) => Promise<void>) => Promise<unknown>;

export interface Way {
  readonly open: Open;
  /** With `in helper`, the function that begins the transaction does not write in it. */
  readonly kind: 'callback' | 'by hand' | 'in helper';
}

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
export function inHelper(begin: () => Promise<{ readonly write: Write; end(isCommit: boolean): Promise<unknown> }>): Way {
  const open: Open = async (work) => {
    const opened = await begin();
    try {
      await work(opened.write);
    } catch (error) {
      await opened.end(false);
      throw error;
    }
    await opened.end(true);
  };
  return { open, kind: 'in helper' };
}

/** With `caller`, the code that has started the program sends while the transaction is open. It also does so at the end of each block. */
const FORMS = ['plain', 'send first', 'service', 'unawaited', 'parallel', 'elsewhere', 'late', 'caller'] as const;
const STARTS = ['request', 'loop', 'event bus', 'unawaited call'] as const;

type Form = (typeof FORMS)[number];

interface Block {
  readonly steps: readonly (Block | Form)[];
  readonly fails: boolean;
}

/** What the code of a block has done so far. */
interface Place {
  readonly write: Write;
  hasUsed: boolean;
}

function block(depth: number): fc.Arbitrary<Block> {
  const form = fc.constantFrom(...FORMS);
  const steps: fc.Arbitrary<Block['steps'][number]> = depth > 0 ? fc.oneof(form, form, block(depth - 1)) : form;
  return fc.record({ steps: fc.array(steps, { minLength: 1, maxLength: 4 }), fails: fc.boolean() });
}

const declined = new Error('declined');
const hasRollback = ({ steps, fails }: Block): boolean => fails || steps.some((step) => typeof step === 'object' && hasRollback(step));
const writesElsewhere = ({ steps }: Block): boolean =>
  steps.some((step) => (typeof step === 'object' ? writesElsewhere(step) : step === 'elsewhere'));

class Program {
  /** The messages with the program's key, in the order of their calls. */
  readonly keyed: string[] = [];
  /** The messages of code outside every transaction. */
  readonly outside: string[] = [];
  readonly mayBeHeld: string[] = [];
  readonly ids: string[] = [];
  readonly faults: string[] = [];
  private readonly tasks: Promise<unknown>[] = [];
  private readonly ended = signal();
  /** Lets the caller send, and is resolved with undefined at the end. */
  private callersTurn = Promise.withResolvers<(() => void) | undefined>();
  private isOpen = false;
  private hasWritten = false;

  /** @param neighbour a program whose first mark this one inherits */
  constructor(
    private readonly stage: OwnershipStage,
    readonly name: string,
    readonly plan: { readonly body: Block; readonly way: Way; readonly start: (typeof STARTS)[number] },
    private readonly neighbour: () => Program | undefined,
  ) {}

  /** Whether a send of its callers falls under the row "has called a function that has begun a transaction by hand and not written in it". */
  private get putsCallersInDoubt(): boolean {
    const { way, body } = this.plan;
    if (!this.isOpen || way.kind === 'callback' || !hasRollback(body)) return false;
    return way.kind === 'in helper' || !this.hasWritten;
  }

  /** It begins synchronously, so that the calling loop shares the context. */
  async run(): Promise<void> {
    const running = this.start();
    for (let resume = await this.callersTurn.promise; resume !== undefined; resume = await this.callersTurn.promise) {
      this.callersTurn = Promise.withResolvers();
      await this.sendOutside('caller', false, this.stage.templates[0]);
      resume();
    }
    await running;
    this.ended.fire();
    await Promise.all(this.tasks);
    for (const template of this.stage.templates.toReversed()) await this.sendOutside('afterwards', true, template);
  }

  private start(): Promise<unknown> {
    const { start } = this.plan;
    if (start === 'request') return setImmediate().then(() => this.transact());
    if (start !== 'event bus') return this.transact();
    const handled = Promise.withResolvers<unknown>();
    new EventEmitter().on('placed', () => handled.resolve(this.transact())).emit('placed');
    return handled.promise;
  }

  private async transact(): Promise<void> {
    this.isOpen = true;
    try {
      await this.block(this.plan.body, this.plan.way.open, false);
    } finally {
      this.isOpen = false;
      this.callersTurn.resolve(undefined);
    }
  }

  private async block({ steps, fails }: Block, open: Open, hasUsed: boolean, onOpen?: () => Promise<unknown>): Promise<void> {
    const work: Parameters<Open>[0] = async (given, nested) => {
      const write: Write = async (id) => {
        await given(id);
        this.hasWritten = true;
      };
      const place = { write, hasUsed };
      await onOpen?.();
      for (const step of steps) {
        if (typeof step === 'string') await this.step(step, place);
        else if (nested !== undefined) await this.nest(step, place, nested);
      }
      await this.letCallerSend();
      if (fails) throw declined;
    };
    await open(work).catch((error: Error) => error === declined || Promise.reject(error));
  }

  /** Code of the outer transaction sends while the savepoint is open. */
  private async nest(inner: Block, place: Place, nested: Open): Promise<void> {
    const id = this.nextId('beside');
    const opened = signal();
    await place.write(id);
    place.hasUsed = true;
    this.noteDoubts(id, place);
    const sent = opened.fired.then(() => this.send(id, true));
    await this.block(inner, nested, true, () => {
      opened.fire();
      return sent;
    });
  }

  private async step(form: Form, place: Place): Promise<unknown> {
    if (form === 'caller') return this.letCallerSend();
    const { write } = place;
    const id = this.nextId(form);
    if (form === 'plain' || form === 'late' || form === 'unawaited') place.hasUsed = true;
    this.noteDoubts(id, place, form === 'late');

    const service = () => setImmediate().then(() => write(id));
    if (form === 'parallel') return Promise.all([service(), this.send(id, false)]);
    if (form === 'send first') return this.send(id, true).then(() => write(id));
    if (form === 'service') await service();
    else if (form === 'elsewhere') await this.stage.writeElsewhere(id);
    else await write(id);

    if (form === 'late') this.tasks.push(this.ended.fired.then(() => this.send(id, false)));
    else if (form === 'unawaited') this.tasks.push(this.send(id, true));
    else await this.send(id, true);
    return undefined;
  }

  /** A loop that awaits each program cannot send meanwhile. */
  private letCallerSend(): Promise<void> | undefined {
    if (this.plan.start === 'loop') return undefined;
    return new Promise((resume) => this.callersTurn.resolve(resume));
  }

  private noteDoubts(id: string, { hasUsed }: Place, isLate = false): void {
    const { body, way } = this.plan;
    const hasNotUsed = way.kind !== 'callback' && !hasUsed;
    if (hasRollback(body) && (isLate || hasNotUsed || writesElsewhere(body))) this.mayBeHeld.push(id);
  }

  private async sendOutside(form: string, hasKey: boolean, template: RocketMQTemplate): Promise<void> {
    const id = this.nextId(form);
    const neighbour = this.neighbour();
    const isCalledDirectly = this.plan.start !== 'request';
    this.outside.push(id);
    if ((isCalledDirectly && this.putsCallersInDoubt) || neighbour?.putsCallersInDoubt === true) this.mayBeHeld.push(id);
    const mayWait = this.isOpen || neighbour?.isOpen === true;
    const queueOffset = await this.send(id, hasKey, template);
    if (queueOffset === -1 && !mayWait) this.faults.push(`${id} has resolved without an offset`);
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

interface Results {
  readonly published: readonly string[];
  readonly written: readonly string[];
  readonly held: readonly (string | undefined)[];
}

function violationsOf({ ids, keyed, outside, mayBeHeld, faults, plan }: Program, { published, written, held }: Results): string[] {
  const violations = [...faults];
  for (const id of ids) {
    const copies = published.filter((one) => one === id).length;
    const isTrue = written.includes(id) || outside.includes(id);
    const isHeld = held.includes(id);
    if (copies > Number(isTrue)) violations.push(`${id} was delivered wrongly`);
    if (isHeld && (copies > 0 || !mayBeHeld.includes(id))) violations.push(`${id} is held back wrongly`);
    if (isTrue && copies === 0 && !isHeld) violations.push(`${id} is lost`);
  }
  const order = published.filter((id) => keyed.includes(id));
  if (order.join() !== keyed.filter((id) => order.includes(id)).join()) violations.push(`the order is ${order.join()}`);
  return violations.map((violation) => `${violation}, in ${plan.start} and ${plan.way.kind}: ${JSON.stringify(plan.body)}`);
}

/** @returns the violations */
export async function searchOwnership(stage: OwnershipStage, seed: number): Promise<string[]> {
  const arbitrary = fc.record({ body: block(2), start: fc.constantFrom(...STARTS) });
  const plans = await fc.sample<Omit<Program['plan'], 'way'>>(arbitrary, { seed, numRuns: PROGRAMS, plugins: [fc.unbiased()] });
  const programs: Program[] = [];
  for (const [at, plan] of plans.entries()) {
    const way = stage.ways[at % stage.ways.length] as Way;
    // The workers start in one context, so the later ones have all called the first program.
    programs.push(new Program(stage, String(at), { ...plan, way }, () => (at === 0 ? undefined : programs[0])));
  }
  const waiting = [...programs];
  const work = async () => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await next.run();
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));

  const { messages } = await stage.outbox.listFailed({ limit: 1000 });
  const held = messages.map(({ attributes }) => attributes.properties?.id);
  const published = await stage.published();
  const written = await stage.written();
  return programs.flatMap((program) => violationsOf(program, { published, written, held }));
}
