import { SeededRandom } from '../../../testing/seeded-random.js';
import type { SyncStateSet } from '../../protocol/index.js';
import { seedsOf } from '../../../test/kit/seeds.js';
import { searches } from '../../../test/kit/sizes.js';
import { InSyncTracker, type InSyncTrackerOptions } from './in-sync-tracker.js';

const setOf = (syncStateSetEpoch: number, ...syncStateSet: number[]): SyncStateSet => ({ syncStateSet, syncStateSetEpoch });
const settings = { minInSyncReplicas: 2, haMaxTimeSlaveNotCatchup: 2000 };
const options: InSyncTrackerOptions = { masterId: 1, agreed: setOf(1, 1), inheritedEnd: 100, settings };

function trackerWith(...slaves: number[]): InSyncTracker {
  const tracker = new InSyncTracker({ ...options, agreed: setOf(1, 1, ...slaves) });
  for (const id of slaves) tracker.reported(id, 100);
  return tracker;
}

describe('InSyncTracker', () => {
  it('confirms what the slowest member has', () => {
    const tracker = trackerWith(2, 3);
    tracker.reported(2, 300);
    tracker.reported(3, 200);
    expect([tracker.confirmOffset(150), tracker.confirmOffset(400)]).toEqual([150, 200]);
  });

  it('proposes a slave once it has the inherited log, and takes writes once the controller agrees', () => {
    const tracker = trackerWith();
    tracker.reported(2, 99);
    expect(tracker.propose()).toBeUndefined();
    tracker.reported(2, 100);
    expect([tracker.propose(), tracker.propose(), tracker.acceptsWrites]).toEqual([setOf(1, 1, 2), undefined, false]);
    tracker.settled(setOf(2, 1, 2));
    expect(tracker.acceptsWrites).toBe(true);
  });

  it('proposes to remove a member that lacks a record for two seconds, but not an idle one', () => {
    const tracker = trackerWith(2, 3);
    tracker.tick(0, 100);
    tracker.tick(10_000, 200);
    tracker.reported(2, 200);
    tracker.tick(11_999, 200);
    expect(tracker.propose()).toBeUndefined();
    tracker.tick(12_000, 200);
    expect([tracker.propose(), tracker.confirmOffset(200)]).toEqual([setOf(1, 1, 2), 100]);
    tracker.settled(setOf(2, 1, 2));
    expect(tracker.confirmOffset(200)).toBe(200);
  });

  it('refuses writes as soon as its last slave is gone, and confirms no waiting record', () => {
    const tracker = trackerWith(2);
    tracker.disconnected(2);
    expect([tracker.acceptsWrites, tracker.isCutOff, tracker.confirmOffset(200)]).toEqual([false, true, 100]);
  });

  it('keeps the slave that left last until another takes its place', () => {
    const tracker = trackerWith(2);
    tracker.disconnected(2);
    tracker.reported(3, 99);
    expect(tracker.propose()).toBeUndefined();
    tracker.reported(3, 200);
    expect([tracker.propose(), tracker.confirmOffset(200)]).toEqual([setOf(1, 1, 3), 100]);
    tracker.settled(setOf(2, 1, 3));
    expect([tracker.acceptsWrites, tracker.confirmOffset(200)]).toEqual([true, 200]);
  });

  it('replaces two members at once when three copies are demanded, and tries other slaves after a refusal', () => {
    const tracker = new InSyncTracker({ ...options, agreed: setOf(1, 1, 2, 3), settings: { ...settings, minInSyncReplicas: 3 } });
    tracker.reported(4, 100);
    expect(tracker.propose()).toBeUndefined();
    for (const id of [5, 6]) tracker.reported(id, 100);
    expect(tracker.propose()).toEqual(setOf(1, 1, 4, 5));
    tracker.settled('failed');
    tracker.tick(0, 100);
    expect(tracker.propose()).toEqual(setOf(1, 1, 5, 6));
  });

  it('says that it changes nothing while it is alone after an earlier master', () => {
    const tracker = new InSyncTracker({ ...options, isSuccessor: true });
    expect([tracker.loneSetEpoch, tracker.isCutOff, trackerWith().loneSetEpoch]).toEqual([1, true, undefined]);
    tracker.learn(setOf(2, 1, 2));
    tracker.learn(setOf(3, 1));
    expect(tracker.loneSetEpoch).toBeUndefined();
    const writing = new InSyncTracker({ ...options, isSuccessor: true, settings: { ...settings, minInSyncReplicas: 1 } });
    expect([writing.loneSetEpoch, writing.isCutOff]).toEqual([undefined, false]);
  });

  it('goes on alone when one copy is enough', () => {
    const tracker = new InSyncTracker({ ...options, agreed: setOf(1, 1, 2), settings: { ...settings, minInSyncReplicas: 1 } });
    expect([tracker.isCutOff, tracker.propose()]).toEqual([true, setOf(1, 1)]);
    tracker.settled(setOf(2, 1));
    expect([tracker.confirmOffset(200), tracker.isCutOff]).toEqual([200, false]);
  });

  it('counts a refused slave until the epoch of the set moves, because a duplicate of the proposal may be accepted', () => {
    const tracker = trackerWith(2);
    tracker.reported(3, 100);
    tracker.propose();
    tracker.settled('failed');
    tracker.reported(2, 200);
    expect(tracker.confirmOffset(200)).toBe(100);
    tracker.learn(setOf(2, 1, 2));
    expect(tracker.confirmOffset(200)).toBe(200);
  });

  it('tries the next slave, a tick after the controller has refused one', () => {
    const tracker = trackerWith();
    tracker.reported(2, 100);
    tracker.reported(3, 100);
    tracker.propose();
    tracker.settled('failed');
    expect(tracker.propose()).toBeUndefined();
    tracker.tick(0, 100);
    expect(tracker.propose()).toEqual(setOf(1, 1, 3));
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
    private readonly tracker: InSyncTracker,
    private readonly seed: number,
    private readonly acceptsUnchanged: boolean,
  ) {
    this.random = new SeededRandom(seed);
  }

  run(): void {
    const calm = [() => this.append(), () => this.copy(), () => this.tick(), () => this.deliver(), () => this.tracker.learn(this.set)];
    const faults = [() => this.tracker.disconnected(this.anySlave()), () => this.timeOut(), () => this.kill(2 + this.random.below(6))];
    this.steps(300, [...calm, ...calm, () => this.copy(), ...faults]);
    this.kill(this.anySlave());
    const before = this.endOf(1);
    this.steps(400, calm);
    this.check(this.confirmed > before, 'no progress');
  }

  private steps(count: number, actions: readonly (() => void)[]): void {
    for (let step = 0; step < count; step += 1) {
      actions[this.random.below(actions.length)]?.();
      const proposal = this.tracker.propose();
      if (proposal !== undefined) this.underWay.push((this.awaitedProposal = proposal));
      const confirmed = this.tracker.confirmOffset(this.endOf(1));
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
    if (this.tracker.acceptsWrites) this.ends[1] = this.endOf(1) + 30;
  }

  private copy(): void {
    const id = this.anySlave();
    if (id === this.dead) return;
    this.ends[id] = Math.min(this.endOf(1), this.endOf(id) + this.random.below(400));
    this.tracker.reported(id, this.endOf(id));
  }

  private tick(): void {
    this.tracker.tick((this.nowMs += 500), this.endOf(1));
  }

  private kill(id: number): void {
    this.dead = id;
    if (this.random.below(2) === 0) this.tracker.disconnected(id);
  }

  private timeOut(): void {
    if (this.awaitedProposal === undefined) return;
    if (this.random.below(2) === 0) this.underWay.pop();
    this.awaitedProposal = undefined;
    this.tracker.settled('failed');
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
    this.tracker.settled(isAccepted ? this.set : 'failed');
  }
}

class ForgetsOpenProposals extends InSyncTracker {
  override settled(outcome: Parameters<InSyncTracker['settled']>[0]): void {
    this['inFlight'] = undefined;
    super.settled(outcome);
  }
}

describe.each([
  ['our controller', true],
  ['the controller of Apache', false],
])('InSyncTracker in random histories with the rules of %s', (_, acceptsUnchanged) => {
  // The same at every size and commit. The search ends at the first seed that finds the planted fault.
  const fixedSeeds = Array.from({ length: 500 }, (_, i) => i + 1);
  const histories =
    (newKeeper: () => InSyncTracker, seeds: Iterable<number> = fixedSeeds) =>
    () => {
      for (const seed of seeds) new World(newKeeper(), seed, acceptsUnchanged).run();
    };

  it('confirms only what every electable replica has, and goes on when a slave is gone for good', () => {
    expect(histories(() => new InSyncTracker(options), seedsOf(searches.inSyncSet))).not.toThrow();
  });

  it('is caught when it forgets a proposal without an answer', () => {
    expect(histories(() => new ForgetsOpenProposals(options))).toThrow('a member lacks confirmed records');
  });

  it('is caught when it confirms alone', () => {
    expect(histories(() => new InSyncTracker({ ...options, settings: { ...settings, minInSyncReplicas: 1 } }))).toThrow('a single copy');
  });
});
