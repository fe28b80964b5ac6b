// Appends for each size, number of producers and flush mode, with the raw limit of the machine measured in the same minute.
import { median } from '../report.mjs';
import { Latencies, openStore, produce, temporaryFolder } from './opened-store.mjs';
import { copyAndWrite, sequentialWrite, syncRate } from './raw-limits.mjs';

const modes = {
  ASYNC_FLUSH: { least: 0.5, limit: copyAndWrite, of: 'bare', ofSingle: 'copied and written one by one' },
  SYNC_FLUSH: { least: 0.8, limit: syncRate, of: 'bare', ofSingle: 'written and synced one by one' },
};
/** Measures store and limit alternately, so that other load on the machine affects both equally. */
const TURNS = 5;

export async function run(options) {
  const { folder, remove } = temporaryFolder(options);
  const rows = [{ title: 'Raw sequential write, MiB/s', value: (await sequentialWrite(folder)) / 2 ** 20 }];
  remove();
  for (const flushDiskType of options.modes)
    for (const size of options.sizes)
      for (const producers of options.producers) rows.push(...(await measured({ ...options, flushDiskType, size, producers })));
  return rows;
}

async function measured({ flushDiskType, size, producers, seconds, ...options }) {
  const { least, limit, of, ofSingle } = modes[flushDiskType];
  const { folder, remove } = temporaryFolder(options);
  const store = await openStore({ dist: options.dist, folder, flushDiskType });
  const latencies = new Latencies();
  const { recordSize } = await produce(store, { producers, size, seconds: seconds / 4, latencies: new Latencies() });
  const turns = [];
  for (let turn = 0; turn < TURNS; turn += 1) {
    const raw = await withCpu(() => limit(folder, { recordSize, batch: producers, seconds: seconds / TURNS / 2 }));
    const stored = await withCpu(() => produce(store, { producers, size, seconds: seconds / TURNS, latencies }));
    const single = producers === 1 ? raw : await limit(folder, { recordSize, batch: 1, seconds: seconds / TURNS / 4 });
    turns.push({ raw, stored, single });
  }
  await store.close();
  remove();
  const middle = (pick) => median(turns.map(pick));
  return [
    {
      title: `${flushDiskType}, ${size} B, ${producers} producer${producers === 1 ? '' : 's'}: messages/s`,
      value: middle(({ stored }) => stored.rate),
      raw: middle(({ raw }) => raw.rate),
      ratio: middle(({ stored, raw }) => stored.rate / raw.rate),
      of,
      least,
    },
    // Shows the value of batches: the limit is like `dd` with blocks of one record.
    ...(producers === 1
      ? []
      : [
          {
            title: '… the same beside single records',
            value: middle(({ stored }) => stored.rate),
            raw: middle(({ single }) => single.rate),
            ratio: middle(({ stored, single }) => stored.rate / single.rate),
            of: ofSingle,
          },
        ]),
    {
      title: '… CPU µs',
      value: middle(({ stored }) => stored.cpuPerMillion),
      raw: middle(({ raw }) => raw.cpuPerMillion),
      of: 'bare',
    },
    { title: '… p50 ms', value: latencies.at(0.5), digits: 3 },
    { title: '… p99 ms', value: latencies.at(0.99), digits: 3 },
  ];
}

/** @param work returns the messages per second and their number */
async function withCpu(work) {
  const before = process.cpuUsage();
  const { rate, count, ...rest } = await work();
  const { user, system } = process.cpuUsage(before);
  return { ...rest, rate, cpuPerMillion: (user + system) / count };
}
