import { sleep, SystemClock, type Timer } from '../../src/runtime/index.js';
import { ReplicaBed } from './replica-bed.js';

const times = { brokerHeartbeatInterval: 100, controllerHeartBeatTimeoutMills: 400 };
const STALL_MS = 1000;

/** The clock of a thread that each start of a broker stalls: timers that become due meanwhile run afterwards. */
class StallingClock extends SystemClock {
  private stall: Promise<void> | undefined;

  constructor(public startMs: number) {
    super();
  }

  /** `newUsers` is called in every start. */
  get brokerOptions() {
    return { clock: this, newUsers: () => this.stallFor(this.startMs).then(() => []) };
  }

  async stallFor(durationMs: number): Promise<void> {
    await (this.stall = sleep(new SystemClock(), durationMs));
    this.stall = undefined;
  }

  override after(delayMs: number, callback: () => void): Timer {
    let isCancelled = false;
    const timer = super.after(delayMs, () => void Promise.resolve(this.stall).then(() => isCancelled || callback()));
    const cancel = () => {
      isCancelled = true;
      timer.cancel();
    };
    return { cancel };
  }
}

describe('a replica whose starts take longer than its heartbeat timeout', () => {
  let bed: ReplicaBed;
  beforeEach(async () => (bed = await ReplicaBed.start()));
  afterEach(() => bed.stop());

  /** The slow replica is the slave of a master that then stops. @returns the elections until it acknowledged a message */
  async function takeOver(clock: StallingClock): Promise<number> {
    const config = { ...times, minInSyncReplicas: 1 };
    const master = await bed.replica('master', config);
    await bed.watch.createTopic('orders');
    await bed.replica('slow', config, undefined, clock.brokerOptions);
    await bed.watch.inSync(2);
    const elections = () => bed.nameServer?.controllerStatus()?.elections ?? NaN;
    const before = elections();
    clock.startMs = STALL_MS;
    await master.stop(1000);
    await bed.watch.send('orders', 'one');
    await bed.watch.inSync(1);
    return elections() - before;
  }

  it('becomes the master at its first election', async () => {
    expect(await takeOver(new StallingClock(STALL_MS))).toBe(1);
  });

  it('becomes the master in the end if its earlier starts were quick', async () => {
    expect(await takeOver(new StallingClock(0))).toBeGreaterThan(1);
  });

  it('is deposed after the configured timeout once it is the master', async () => {
    const clock = new StallingClock(STALL_MS);
    await takeOver(clock);
    const { masterEpoch } = await bed.watch.state();
    await sleep(clock, 2 * times.brokerHeartbeatInterval);
    await clock.stallFor(STALL_MS);
    expect((await bed.watch.state()).masterEpoch).toBeGreaterThan(masterEpoch);
  });
});
