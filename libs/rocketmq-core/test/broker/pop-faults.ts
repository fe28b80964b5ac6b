import { LeaseKeeper } from '../../src/broker/pop/lease-keeper.js';
import { PopSources, type PopSourcesOptions } from '../../src/broker/pop/pop-sources.js';
import { GroupPositions } from '../../src/broker/pulling/group-positions.js';
import { PopRowCopy } from '../../src/broker/roles/sync/pop-row-copy.js';
import { PopQueueState } from '../../src/broker/offsets/pop-queue-state.js';
import { PopTable } from '../../src/broker/offsets/pop-table.js';
import { patch } from '../simulation/patch.js';

/**
 * Mistakes in POP consumption that the simulation cannot find, because they cost only duplicates or memory, or need a log without
 * confirmation or a group that starts at the end. `simulation/planted-pop-faults.ts` has the others.
 */
const faults = {
  'an acknowledgement counts whatever its popTime': () =>
    patch(PopQueueState, (original) => ({
      find(queueOffset: number) {
        return original.find.call(this, queueOffset, this['leaseAt'](queueOffset)?.sinceMs ?? 0);
      },
    })),
  'only the newest handle counts': () =>
    patch(PopQueueState, (original) => ({
      find(queueOffset: number, popTime: number) {
        const lease = original.find.call(this, queueOffset, popTime);
        return lease?.newestMs === popTime ? lease : undefined;
      },
    })),
  'leases have no limit': () => patch(LeaseKeeper, () => ({ roomOf: () => Infinity })),
  'rows are saved without their leases': () =>
    patch(PopQueueState, () => ({
      saved() {
        return { cursor: this.floor, leases: [] };
      },
    })),
  'a new row is not saved before its first answer': () =>
    patch(PopSources, (original) => ({
      startAtEnd(...args: Parameters<PopSources['startAtEnd']>) {
        const options: PopSourcesOptions = { ...this['options'], offsetsConfirmed: () => Promise.resolve() };
        return original['startAtEnd'].apply(new PopSources(options), args);
      },
    })),
  'a slave applies rows that are ahead of its log': () => patch(PopRowCopy, () => ({ logEnd: Infinity })),
  'rows are not fitted to the log': () => patch(GroupPositions, () => ({ takeOver: () => true })),
  'fitted rows are not saved before the first append': () =>
    patch(GroupPositions, (original) => ({
      takeOver(nowMs: number) {
        original.takeOver.call(this, nowMs);
        return false;
      },
    })),
  'a commit from elsewhere keeps cursor and leases': () => patch(PopTable, () => ({ drop: () => undefined })),
} satisfies Record<string, () => () => void>;

/** As `it`. The scene also runs with each of these faults planted, and one of its assertions must then fail. */
export function itFinds(...planted: (keyof typeof faults)[]) {
  return (title: string, scene: () => Promise<void>): void => {
    it(title, scene);
    it.each(planted)(`${title}: fails when %s`, async (fault) => {
      const restore = faults[fault]();
      await expect(scene().finally(restore)).rejects.toHaveProperty('matcherResult');
    });
  };
}
