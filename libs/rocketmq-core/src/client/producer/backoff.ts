import { sleep, within, type Random } from '../../runtime/index.js';
import { asOperationFailed } from './attempt.js';
import { BrokerWaits, type WaitParts } from './broker-waits.js';
import type { SendProgress } from './send-progress.js';
import { type KeyedSend, KeyOrder, throttlePauseMs } from './throttling.js';

/** Makes a producer's sends wait between their attempts while a broker is throttling or away, and keeps those of one key in order. */
export class Backoff {
  private readonly keyOrder = new KeyOrder();
  private readonly waits: BrokerWaits;

  constructor(private readonly parts: WaitParts & { readonly random: Random }) {
    this.waits = new BrokerWaits(parts);
  }

  /** @returns the place of the send among those of its key, if it has a key */
  begin({ payload, hints }: SendProgress): KeyedSend | undefined {
    const key = payload.shardingKey ?? hints.orderKey;
    return key === undefined ? undefined : this.keyOrder.begin(`${payload.topic} ${key}`);
  }

  end(progress: SendProgress, keyed: KeyedSend | undefined): void {
    keyed?.end(progress.possibleCopies > 0);
    this.waits.leave(progress);
  }

  endWaitsIn(timeoutMs: number): void {
    this.waits.endIn(timeoutMs);
  }

  /**
   * Pauses after an attempt that was throttled or found its broker away, and that does not count.
   * @param destination the topic or broker for which the send waits under `waitForBrokerMs`
   * @returns whether another attempt follows
   */
  async follows(progress: SendProgress, keyed: KeyedSend | undefined, destination?: string): Promise<boolean> {
    if (destination !== undefined && !this.waits.parks(progress)) return false;
    const goesOn = await (keyed === undefined ? this.pauses(progress, destination) : this.pausesInOrder(progress, keyed, destination));
    if (!goesOn) return false;
    // A later send that got through before the connection was lost has shared it with this one. Our broker has then stored this one first, and
    // Apache's keeps no order among the requests that it handles together.
    const sharedConnection = destination !== undefined && progress.wasCutOff;
    const isOvertaken = keyed?.isOvertaken === true && !sharedConnection;
    progress.notePause(isOvertaken);
    return !isOvertaken;
  }

  /** Waits until the earlier sends of the key have ended. @returns whether the send continues */
  async awaitsTurn(progress: SendProgress, keyed: KeyedSend): Promise<boolean> {
    const { clock } = this.parts;
    if (!keyed.isOldest && !this.waits.parks(progress)) return false;
    const what = 'waiting for an earlier send with the same sharding key';
    try {
      await within(keyed.awaitTurn(), { clock, timeoutMs: progress.lastStartMs - clock.monotonic(), signal: progress.signal, what });
      return this.waits.resumes(progress);
    } catch (error) {
      progress.noteMissedTurn(asOperationFailed(error));
      return false;
    }
  }

  private async pausesInOrder(progress: SendProgress, keyed: KeyedSend, destination: string | undefined): Promise<boolean> {
    // The earlier sends of the key do the waiting for the broker. A pause for each of thousands would outlast the time limit.
    const needsPause = destination === undefined || keyed.isOldest;
    let goesOn = (await this.awaitsTurn(progress, keyed)) && (!needsPause || (await this.pauses(progress, destination)));
    while (goesOn && progress.waitEndMs !== undefined && keyed.isContested) goesOn = await this.pauses(progress);
    return goesOn;
  }

  private async pauses(progress: SendProgress, destination?: string): Promise<boolean> {
    const { clock, random } = this.parts;
    const { waitEndMs, lastStartMs, signal } = progress;
    const pauseMs = Math.min(throttlePauseMs(progress.pauses, random), Math.floor(lastStartMs - clock.monotonic()));
    if (pauseMs <= 0) return false;
    try {
      if (waitEndMs === undefined) await sleep(clock, pauseMs, signal);
      else if (destination === undefined) await this.waits.pause(progress, pauseMs);
      else await this.waits.awaitBroker(progress, destination, pauseMs, waitEndMs - clock.monotonic());
    } catch (error) {
      progress.interrupt(asOperationFailed(error));
      return false;
    }
    return this.waits.resumes(progress);
  }
}
