import { SeededRandom } from '../../../testing/seeded-random.js';
import type { SyncStateSet } from '../../protocol/index.js';
import { seedsOf, sizes } from '../../../test/kit/sizes.js';
import { SetKeeper, type SetKeeperOptions } from './set-keeper.js';

const setOf = (syncStateSetEpoch: number, ...syncStateSet: number[]): SyncStateSet => ({ syncStateSet, syncStateSetEpoch });
const settings = { minInSyncReplicas: 2, haMaxTimeSlaveNotCatchup: 2000 };
const options: SetKeeperOptions = { masterId: 1, agreed: setOf(1, 1), inheritedEnd: 100, settings };

function keeperWith(...slaves: number[]): SetKeeper {
  const keeper = new SetKeeper({ ...options, agreed: setOf(1, 1, ...slaves) });
  for (const id of slaves) keeper.reported(id, 100);
  return keeper;
}

describe('SetKeeper', () => {
  it('confirms what the slowest member has', () => {
    const keeper = keeperWith(2, 3);
    keeper.reported(2, 300);
    keeper.reported(3, 200);
    expect([keeper.confirmOffset(150), keeper.confirmOffset(400)]).toEqual([150, 200]);
  });

  it('proposes a slave once it has the inherited log, and takes writes once the controller agrees', () => {
    const keeper = keeperWith();
    keeper.reported(2, 99);
    expect(keeper.propose()).toBeUndefined();
    keeper.reported(2, 100);
    expect([keeper.propose(), keeper.propose(), keeper.acceptsWrites]).toEqual([setOf(1, 1, 2), undefined, false]);
    keeper.settled(setOf(2, 1, 2));
    expect(keeper.acceptsWrites).toBe(true);
  });

  it('proposes to remove a member that lacks a record for two seconds, but not an idle one', () => {
    const keeper = keeperWith(2, 3);
    keeper.tick(0, 100);
    keeper.tick(10_000, 200);
    keeper.reported(2, 200);
    keeper.tick(11_999, 200);
    expect(keeper.propose()).toBeUndefined();
    keeper.tick(12_000, 200);
    expect([keeper.propose(), keeper.confirmOffset(200)]).toEqual([setOf(1, 1, 2), 100]);
    keeper.settled(setOf(2, 1, 2));
    expect(keeper.confirmOffset(200)).toBe(200);
  });

  it('refuses writes as soon as its last slave is gone, and confirms no waiting record', () => {
    const keeper = keeperWith(2);
    keeper.disconnected(2);
    expect([keeper.acceptsWrites, keeper.isCutOff, keeper.confirmOffset(200)]).toEqual([false, true, 100]);
  });

  it('keeps the slave that left last until another takes its place', () => {
    const keeper = keeperWith(2);
    keeper.disconnected(2);
    keeper.reported(3, 99);
    expect(keeper.propose()).toBeUndefined();
    keeper.reported(3, 200);
    expect([keeper.propose(), keeper.confirmOffset(200)]).toEqual([setOf(1, 1, 3), 100]);
    keeper.settled(setOf(2, 1, 3));
    expect([keeper.acceptsWrites, keeper.confirmOffset(200)]).toEqual([true, 200]);
  });

  it('replaces two members at once when three copies are demanded, and tries other slaves after a refusal', () => {
    const keeper = new SetKeeper({ ...options, agreed: setOf(1, 1, 2, 3), settings: { ...settings, minInSyncReplicas: 3 } });
    keeper.reported(4, 100);
    expect(keeper.propose()).toBeUndefined();
    for (const id of [5, 6]) keeper.reported(id, 100);
    expect(keeper.propose()).toEqual(setOf(1, 1, 4, 5));
    keeper.settled('failed');
    keeper.tick(0, 100);
    expect(keeper.propose()).toEqual(setOf(1, 1, 5, 6));
  });

  it('says that it changes nothing while it is alone after an earlier master', () => {
    const keeper = new SetKeeper({ ...options, isSuccessor: true });
    expect([keeper.loneSetEpoch, keeper.isCutOff, keeperWith().loneSetEpoch]).toEqual([1, true, undefined]);
    keeper.learn(setOf(2, 1, 2));
    keeper.learn(setOf(3, 1));
    expect(keeper.loneSetEpoch).toBeUndefined();
    const writing = new SetKeeper({ ...options, isSuccessor: true, settings: { ...settings, minInSyncReplicas: 1 } });
    expect([writing.loneSetEpoch, writing.isCutOff]).toEqual([undefined, false]);
  });

  it('goes on alone when one copy is enough', () => {
    const keeper = new SetKeeper({ ...options, agreed: setOf(1, 1, 2), settings: { ...settings, minInSyncReplicas: 1 } });
    expect([keeper.isCutOff, keeper.propose()]).toEqual([true, setOf(1, 1)]);
    keeper.settled(setOf(2, 1));
    expect([keeper.confirmOffset(200), keeper.isCutOff]).toEqual([200, false]);
  });

  it('counts a refused slave until the epoch of the set moves, because a duplicate of the proposal may be accepted', () => {
    const keeper = keeperWith(2);
    keeper.reported(3, 100);
    keeper.propose();
    keeper.settled('failed');
    keeper.reported(2, 200);
    expect(keeper.confirmOffset(200)).toBe(100);
    keeper.learn(setOf(2, 1, 2));
    expect(keeper.confirmOffset(200)).toBe(200);
  });

  it('tries the next slave, a tick after the controller has refused one', () => {
    const keeper = keeperWith();
    keeper.reported(2, 100);
    keeper.reported(3, 100);
    keeper.propose();
    keeper.settled('failed');
    expect(keeper.propose()).toBeUndefined();
    keeper.tick(0, 100);
    expect(keeper.propose()).toEqual(setOf(1, 1, 3));
  });
});

/** A master, two slaves and a controller. Proposals arrive late, in any order, twice or never. */
class World {
  private readonly random: SeededRandom;
  private readonly ends = [0, 100, 0, 0];
  private readonly underWay: SyncStateSet[] = [];
  private awaitedProposal: SyncStateSet | undefined;
  private set = options.agreed;
  private confirmed = 100;
  private nowMs = 0;
  private dead = 0;

  constructor(
    private readonly keeper: SetKeeper,
    private readonly seed: number,
    private readonly acceptsUnchanged: boolean,
  ) {
    this.random = new SeededRandom(seed);
  }

  run(): void {
    const calm = [() => this.append(), () => this.copy(), () => this.tick(), () => this.deliver(), () => this.keeper.learn(this.set)];
    const faults = [() => this.keeper.disconnected(this.anySlave()), () => this.timeOut(), () => this.kill(2 + this.random.below(6))];
    this.steps(300, [...calm, ...calm, () => this.copy(), ...faults]);
    this.kill(this.anySlave());
    const before = this.endOf(1);
    this.steps(400, calm);
    this.check(this.confirmed > before, 'no progress');
  }

  private steps(count: number, actions: readonly (() => void)[]): void {
    for (let step = 0; step < count; step += 1) {
      actions[this.random.below(actions.length)]?.();
      const proposal = this.keeper.propose();
      if (proposal !== undefined) this.underWay.push((this.awaitedProposal = proposal));
      const confirmed = this.keeper.confirmOffset(this.endOf(1));
      const hasAll = (id: number) => this.endOf(id) >= confirmed;
      this.check(confirmed >= this.confirmed, 'the confirm offset fell');
      this.check(confirmed === 100 || [2, 3].some(hasAll), 'a single copy');
      this.check(this.set.syncStateSet.every(hasAll), 'a member lacks confirmed records');
      this.confirmed = confirmed;
    }
  }

  private check(holds: boolean, fault: string): void {
    if (!holds) throw new Error(`seed ${this.seed}: ${fault}`);
  }

  private endOf(id: number): number {
    return this.ends[id] ?? 0;
  }

  private anySlave(): number {
    return 2 + this.random.below(2);
  }

  private append(): void {
    if (this.keeper.acceptsWrites) this.ends[1] = this.endOf(1) + 30;
  }

  private copy(): void {
    const id = this.anySlave();
    if (id === this.dead) return;
    this.ends[id] = Math.min(this.endOf(1), this.endOf(id) + this.random.below(400));
    this.keeper.reported(id, this.endOf(id));
  }

  private tick(): void {
    this.keeper.tick((this.nowMs += 500), this.endOf(1));
  }

  private kill(id: number): void {
    this.dead = id;
    if (this.random.below(2) === 0) this.keeper.disconnected(id);
  }

  private timeOut(): void {
    if (this.awaitedProposal === undefined) return;
    if (this.random.below(2) === 0) this.underWay.pop();
    this.awaitedProposal = undefined;
    this.keeper.settled('failed');
  }

  private deliver(): void {
    const [proposal] = this.underWay.splice(this.random.below(this.underWay.length), 1);
    if (proposal === undefined) return;
    if (this.random.below(5) === 0) this.underWay.push(proposal);
    const { syncStateSet: ids, syncStateSetEpoch: epoch } = proposal;
    const isChange = ids.toSorted().join() !== this.set.syncStateSet.toSorted().join();
    const isAccepted = epoch === this.set.syncStateSetEpoch && !ids.includes(this.dead) && (isChange || this.acceptsUnchanged);
    if (isAccepted) this.set = setOf(epoch + 1, ...ids);
    if (proposal !== this.awaitedProposal) return;
    this.awaitedProposal = undefined;
    this.keeper.settled(isAccepted ? this.set : 'failed');
  }
}

class ForgetsOpenProposals extends SetKeeper {
  override settled(outcome: Parameters<SetKeeper['settled']>[0]): void {
    this['inFlight'] = undefined;
    super.settled(outcome);
  }
}

describe.each([
  ['our controller', true],
  ['the controller of Apache', false],
])('SetKeeper in random histories with the rules of %s', (_, acceptsUnchanged) => {
  // The same at every size and commit. The search ends at the first seed that finds the planted fault.
  const fixedSeeds = Array.from({ length: 500 }, (_, i) => i + 1);
  const histories =
    (newKeeper: () => SetKeeper, seeds = fixedSeeds) =>
    () => {
      for (const seed of seeds) new World(newKeeper(), seed, acceptsUnchanged).run();
    };

  it('confirms only what every electable replica has, and goes on when a slave is gone for good', () => {
    expect(histories(() => new SetKeeper(options), seedsOf(sizes.setKeeperSeeds))).not.toThrow();
  });

  it('is caught when it forgets a proposal without an answer', () => {
    expect(histories(() => new ForgetsOpenProposals(options))).toThrow('a member lacks confirmed records');
  });

  it('is caught when it confirms alone', () => {
    expect(histories(() => new SetKeeper({ ...options, settings: { ...settings, minInSyncReplicas: 1 } }))).toThrow('a single copy');
  });
});
