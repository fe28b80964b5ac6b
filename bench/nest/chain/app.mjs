// One process of a contestant, with its share of the load. deployment.mjs forks it, with the settings as JSON.
import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from '../load.mjs';
import { libraries } from './libraries.mjs';
import { nowMs, payloadOf, REQUESTS } from './workload.mjs';

/** Leaves room for full batches, but keeps the requests from running far ahead of the listeners. */
const OPEN_MAX = 1024;
const PAUSE_MS = 10;
const settings = JSON.parse(process.argv[2]);
const { url, poolSize, index, processes, endsPerChain } = settings;
const emptyTally = () => ({ begun: 0, timesMs: [], endedMs: 0, roundTrips: 0 });
let [tally, lastId, timer] = [emptyTally(), index];

/** Writes count as one round trip until the server answers, however many statements they contain. */
class CountingSocket extends Socket {
  #bytesReadAtWrite = -1;

  #count() {
    const { bytesRead } = this;
    if (bytesRead !== this.#bytesReadAtWrite) tally.roundTrips += 1;
    this.#bytesReadAtWrite = bytesRead;
  }

  _write(chunk, encoding, done) {
    this.#count();
    super._write(chunk, encoding, done);
  }

  _writev(chunks, done) {
    this.#count();
    super._writev(chunks, done);
  }
}

/** A contestant calls this when the last listener of a chain has committed. */
function ended(payloads) {
  tally.endedMs = nowMs();
  for (const { beganMs } of payloads) tally.timesMs.push(tally.endedMs - beganMs);
}

// The connections stay open during the turns of the other contestants.
const poolOptions = { connectionString: url, max: poolSize, idleTimeoutMillis: 0, stream: () => new CountingSocket() };
const { start } = await import(`./${settings.program}.mjs`);
const app = await start(settings, await libraries[settings.library].open(poolOptions), ended);

function request(isKeyed) {
  tally.begun += 1;
  lastId += processes;
  return app.request(payloadOf(lastId, isKeyed));
}

function atFullLoad({ count, isKeyed }) {
  const isAhead = () => tally.begun - tally.timesMs.length / endsPerChain >= OPEN_MAX / processes;
  const lane = async () => {
    while (tally.begun < count / processes) await (isAhead() ? sleep(PAUSE_MS) : request(isKeyed));
  };
  return Promise.all(Array.from({ length: REQUESTS / processes }, lane));
}

async function atRate({ count, perSecond, isKeyed }) {
  const [requests, beganMs] = [[], nowMs()];
  for (let at = index; at < count; at += processes) {
    await sleep(Math.max(0, beganMs + (at * 1000) / perSecond - nowMs()));
    requests.push(request(isKeyed));
  }
  await Promise.all(requests);
}

const commands = {
  reset: () => (tally = emptyTally()),
  async load(turn) {
    timer = app.duringTurn?.();
    await (turn.perSecond === undefined ? atFullLoad : atRate)(turn);
    return tally.begun;
  },
  countEnds: () => tally.timesMs.length,
  finish() {
    clearInterval(timer);
    return tally;
  },
};
serve(app, { answer: ({ command, turn }) => commands[command](turn) });
