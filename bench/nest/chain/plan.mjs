// The contestants, and the parts in which they meet.
import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { root } from '../../kit/contestants.mjs';
import { medianOf, perItem, rate } from '../../kit/figures.mjs';
import { REQUESTS, WORKERS } from './workload.mjs';

export const SINGLE_PEERS = ['graphile-worker'];
export const BATCH_PEERS = ['pg-boss', 'polling'];
const ours = { program: 'ours', clone: root };

/** Contestants with an equal `application` share their processes. An application with a `clone` gets a broker of that build. */
const contestants = {
  ours: { title: 'ours', application: ours, peers: SINGLE_PEERS },
  keyed: { title: 'ours, sharding keys', application: ours, isKeyed: true, peers: SINGLE_PEERS },
  // The processes share the load, the queues and the outbox. On two cores, this shows the cost of more processes and not their gain.
  four: { title: 'ours, four processes', application: { ...ours, processes: 4 } },
  // It has unprepared SQL, a relay that reads the table, and no error handling.
  floor: { title: 'our design by hand', application: { program: 'floor', clone: root }, peers: SINGLE_PEERS },
  'graphile-worker': { title: 'graphile-worker', application: { program: 'graphile-worker' } },
  batches: { title: 'ours, batch listeners', application: { ...ours, isBatch: true }, peers: BATCH_PEERS },
  'pg-boss': { title: 'pg-boss', application: { program: 'pg-boss', notify: true } },
  polling: { title: 'pg-boss without NOTIFY', application: { program: 'pg-boss', notify: false } },
};

/** With this pool, no request or worker waits for a connection. */
const near = { firstTopic: 'placed', library: 'pg', delayMs: 0, poolSize: REQUESTS + WORKERS + 2 };

/** Each part compares one `figure`. Without `--only`, the `usual` contestants run, and another build runs as `twins`. */
const parts = {
  rate: {
    title: 'Chains/s at full load',
    setup: near,
    figure: rate,
    hasAllRounds: true,
    usual: ['ours', 'graphile-worker', 'batches', 'pg-boss', 'polling'],
    twins: ['ours'],
  },
  time: {
    title: 'Median ms of a chain at 20/s',
    setup: near,
    perSecond: 20,
    figure: medianOf('medianMs'),
    usual: ['ours', 'graphile-worker', 'batches', 'pg-boss'],
  },
  distant: {
    title: 'Chains/s with a small pool',
    setup: { ...near, library: 'typeorm', delayMs: 2, poolSize: 10 },
    figure: rate,
    usual: ['keyed', 'graphile-worker', 'batches', 'polling'],
  },
  // A request writes and sends an event, for which five listeners each write a row. The peers add a job for each listener.
  groups: {
    title: 'Database CPU µs per event, five groups',
    setup: { ...near, firstTopic: 'announced' },
    figure: perItem('databaseUs'),
    usual: ['ours', 'graphile-worker', 'batches', 'pg-boss', 'polling'],
  },
};

export function named(all, name) {
  assert(Object.hasOwn(all, name), `there is no ${name}; there are ${Object.keys(all).join()}`);
  return { name, ...all[name] };
}

function withTwin(contestant, clone) {
  const { name, title, application } = contestant;
  if (clone === undefined || application.program !== 'ours') return [contestant];
  const twin = {
    name: `other-${name}`,
    title: title.replace('ours', 'the other build'),
    application: { ...application, clone: resolve(clone) },
  };
  return [{ ...contestant, ...twin }, contestant];
}

/**
 * @param changes replace the values of each part's `setup`
 * @returns the chosen parts with their contestants, grouped by their setup
 */
export function planOf({ parts: partNames = 'rate', only, other }, changes) {
  const chosen = partNames.split(',').map((partName) => {
    const part = named(parts, partName);
    const [names, twins = []] = [part.usual, part.twins].map((usual) => only?.split(',') ?? usual);
    return {
      ...part,
      setup: { ...part.setup, ...changes },
      contestants: names.flatMap((name) => withTwin(named(contestants, name), twins.includes(name) ? other : undefined)),
    };
  });
  return Object.values(Object.groupBy(chosen, ({ setup }) => JSON.stringify(setup)));
}
