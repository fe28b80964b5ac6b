import { ExpiredBacklogs } from '../../src/broker/retention/expired-backlogs.js';
import { GroupTable } from '../../src/broker/tables/group-table.js';
import type { SubscriptionGroupConfig } from '../../src/protocol/index.js';
import { DiskWatchLoop } from '../../src/store/retention/disk-watch-loop.js';
import { patch } from './patch.js';
import { Year } from './year.js';

const plantedFaults = {
  'a deletion is not reported': () =>
    patch(ExpiredBacklogs, (original) => ({
      add(losses: Parameters<ExpiredBacklogs['add']>[0], physicalEnd: number) {
        return original.add.call(
          this,
          losses.filter(({ kind }) => kind !== undefined),
          physicalEnd,
        );
      },
    })),
  'a subscription is not stored': () =>
    patch(GroupTable, (original) => ({
      put(...configs: readonly SubscriptionGroupConfig[]) {
        original.put.call(this, ...configs.map((config) => ({ ...config, subscriptionDataSet: undefined })));
      },
    })),
  'kept files give way to any foreign file': () => patch(DiskWatchLoop, () => ({ protectsSenders: () => true })),
  'dead letters are kept at any price': () => patch(DiskWatchLoop, () => ({ copyBudget: () => Infinity })),
};
export type YearFault = keyof typeof plantedFaults;

export const tasks = {
  async troubled(
    { seed, days, fault, isTraced }: { seed: number; days: number; fault?: YearFault; isTraced?: boolean },
    progress: (line: string) => void,
  ) {
    if (fault !== undefined) plantedFaults[fault]();
    const year = new Year(seed, {}, isTraced === true ? progress : undefined);
    const violation = await year.troubled(days).then(() => undefined, String);
    return { violation, tally: year.tally };
  },

  /** The peak of the log, and that of a broker which deletes by age alone. */
  async healthy({ seed, days }: { seed: number; days: number }) {
    return { keeping: await new Year(seed).healthy(days), byAge: await new Year(seed, { keepUnconsumedMessages: false }).healthy(days) };
  },
};
