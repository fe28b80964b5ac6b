import { SeededRandom } from '../../../testing/seeded-random.js';
import { seedsOf } from '../../../test/kit/seeds.js';
import { searches } from '../../../test/kit/sizes.js';
import type { DurableState } from './durable-state.js';
import { ELECTION_TICKS, type Message, Register } from './register.js';

/** Each change appends to the text, so a committed value must be a prefix of all later ones. */
type Node = Register<string>;

/** Faults around the register, which the simulation has to find. */
interface Planted {
  readonly reload?: (state: DurableState<string>) => DurableState<string>;
  readonly forge?: (message: Message<string>) => Message<string>;
}

const empty = { term: 0, version: { term: 0, index: 0 }, value: '' };

class Simulation {
  readonly ids: string[];
  readonly nodes = new Map<string, Node>();
  isCut: (message: Message<string>) => boolean = () => false;
  committed = '';
  private readonly random: SeededRandom;
  private readonly leaders = new Map<number, string>();
  private readonly network: Message<string>[] = [];

  constructor(
    size: number,
    seed: number,
    private readonly planted: Planted = {},
  ) {
    this.random = new SeededRandom(seed);
    this.ids = Array.from({ length: size }, (_, i) => `n${i}`);
    for (const id of this.ids) this.boot(id, empty);
  }

  get leading(): string[] {
    return this.ids.filter((id) => this.node(id).isCommitted);
  }

  /** A disk may be lost only while every node has a value. */
  get isWhole(): boolean {
    return this.ids.every((id) => this.node(id).state.version.index > 0);
  }

  node(id: string): Node {
    return this.nodes.get(id) as Node;
  }

  boot(id: string, state: DurableState<string>): void {
    this.nodes.set(id, new Register({ id, members: this.ids, state, random: this.random }));
  }

  /** Loss, duplication, reordering, one-way partitions, uneven clocks, restarts and new disks. */
  storm(steps: number): void {
    const { random } = this;
    const [loss, crashes] = [random.below(30), random.below(4)];
    for (let step = 0; step < steps; step += 1) {
      if (step % 200 === 0) this.partition();
      const [dice, id] = [random.below(100), this.anyId()];
      if (dice < 75) this.deliverAny(loss);
      else if (dice < 88) this.hurry(id);
      else if (dice < 100 - crashes) this.propose(id, `${step},`);
      else if (this.isWhole && random.below(3) === 0) this.boot(id, empty);
      else this.boot(id, this.planted.reload?.(this.node(id).state) ?? this.node(id).state);
      if (this.network.length > 60) this.network.splice(0, 20);
    }
  }

  /** Even clocks, and every message arrives within its tick. */
  calm(ticks: number): void {
    for (let tick = 0; tick < ticks; tick += 1) {
      for (const id of this.ids) this.step(id, (node) => node.tick());
      while (this.network.length > 0) this.deliverAny(0);
    }
  }

  propose(id: string, change: string): void {
    this.step(id, (node) => (node.isCommitted ? node.propose(node.state.value + change) : []));
  }

  anyId(): string {
    return `n${this.random.below(this.ids.length)}`;
  }

  private hurry(id: string): void {
    const ticks = this.node(id).leader === id ? 1 : this.random.below(2 * ELECTION_TICKS);
    for (let tick = 0; tick < ticks; tick += 1) this.step(id, (node) => node.tick());
  }

  private partition(): void {
    const [mute, deaf] = [0, 1].map(() => (this.random.below(2) === 0 ? this.anyId() : undefined));
    this.isCut = ({ from, to }) => from === mute || to === deaf;
  }

  private deliverAny(lossPercent: number): void {
    const at = this.random.below(this.network.length);
    const message = this.network[at];
    if (this.random.below(10) > 0) this.network.splice(at, 1);
    if (message === undefined || this.isCut(message) || this.random.below(100) < lossPercent) return;
    this.step(message.to, (node) => node.receive(this.planted.forge?.(message) ?? message));
  }

  private step(id: string, run: (node: Node) => Message<string>[]): void {
    const node = this.node(id);
    this.network.push(...run(node));
    if (node.leader !== id) return;
    const { term, value } = node.state;
    if ((this.leaders.get(term) ?? id) !== id) throw new Error(`seed ${this.random.seed}: two leaders in term ${term}`);
    this.leaders.set(term, id);
    if (!node.isCommitted) return;
    if (value.startsWith(this.committed)) this.committed = value;
    else if (term === Math.max(...this.leaders.keys()) || !this.committed.startsWith(value))
      throw new Error(`seed ${this.random.seed}: committed ${this.committed} and then ${value}`);
  }
}

function settled(): { group: Simulation; leader: string; follower: string } {
  const group = new Simulation(3, 1);
  group.calm(40);
  const [leader = ''] = group.leading;
  return { group, leader, follower: leader === 'n0' ? 'n1' : 'n0' };
}

describe('Register', () => {
  it.each([3, 5])('of %i nodes loses no committed change, and goes on without any one node', (size) => {
    let [changes, runs] = [0, 0];
    for (const seed of seedsOf(searches.raft)) {
      runs += 1;
      const group = new Simulation(size, seed);
      group.storm(1500);
      changes += group.committed.split(',').length - 1;
      group.isCut = ({ kind }) => kind !== 'recover' && kind !== 'state';
      group.calm(1);
      const gone = group.anyId();
      group.isCut = ({ from, to }) => from === gone || to === gone;
      group.calm(2 * ELECTION_TICKS);
      for (let tick = 0; tick < 200 && group.leading.length === 0; tick += 1) group.calm(1);
      for (const id of group.ids) group.propose(id, 'last');
      group.calm(1);
      const values = new Set(group.ids.filter((id) => id !== gone).map((id) => group.node(id).state.value));
      expect([seed, group.committed.endsWith('last'), ...values]).toEqual([seed, true, group.committed]);
    }
    expect(changes).toBeGreaterThan(runs);
  });

  it.each<[string, Planted]>([
    // In term 0 the node would recover its vote from the others.
    ['a vote that a restart forgets', { reload: (state) => ({ ...state, term: Math.max(state.version.term, 1), vote: undefined }) }],
    ['a value that a restart forgets', { reload: (state) => ({ ...state, version: empty.version, value: '' }) }],
    ['votes for an old value', { forge: (one) => (one.kind.endsWith('vote') ? { ...one, version: { term: one.term, index: 0 } } : one) }],
  ])('is simulated well enough to find %s', (_, planted) => {
    expect(() => {
      for (let seed = 1; seed <= 5000; seed += 1) new Simulation(3, seed, planted).storm(1500);
    }).toThrow(/^seed \d+/);
  });

  it('keeps its leader when a node returns from a partition', () => {
    const { group, leader, follower } = settled();
    const { term } = group.node(leader).state;
    group.isCut = ({ from, to }) => from === leader && to === follower;
    group.calm(100);
    group.isCut = () => false;
    group.calm(1);
    expect([group.node(follower).leader, group.node(follower).state.term]).toEqual([leader, term]);
  });

  it('replaces a leader that sends but does not receive', () => {
    const { group, leader } = settled();
    group.isCut = ({ to }) => to === leader;
    group.calm(60);
    expect(group.leading).toHaveLength(1);
    expect(group.leading).not.toContain(leader);
  });

  it('does not let a new disk and an outdated node outvote the last copy of a value', () => {
    const { group, leader, follower } = settled();
    group.isCut = ({ to }) => to !== leader && to !== follower;
    group.propose(leader, 'kept');
    group.calm(1);
    group.boot(follower, empty);
    group.isCut = ({ from, to }) => from === leader || to === leader;
    group.calm(100);
    expect([group.leading, group.node(follower).awaited]).toEqual([[], [leader]]);
    group.isCut = () => false;
    group.calm(40);
    expect(group.leading.map((id) => group.node(id).state.value)).toEqual(['kept']);
  });

  it('restores two new disks from the third', () => {
    const { group, leader, follower } = settled();
    group.propose(leader, 'kept');
    group.calm(1);
    for (const id of group.ids) if (id !== follower) group.boot(id, empty);
    group.calm(40);
    expect(group.leading.map((id) => group.node(id).state.value)).toEqual(['kept']);
  });

  it('forms a new group without its last node', () => {
    const group = new Simulation(3, 1);
    group.isCut = ({ from, to }) => from === 'n2' || to === 'n2';
    group.calm(60);
    expect(group.leading).toHaveLength(1);
  });

  it('gives the value to a follower with a new disk', () => {
    const { group, leader, follower } = settled();
    group.propose(leader, 'kept');
    group.calm(1);
    group.boot(follower, empty);
    group.calm(2);
    expect(group.node(follower).state.value).toBe('kept');
  });
});
