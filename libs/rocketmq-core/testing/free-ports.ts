import { createServer } from 'node:net';

// All ranges lie below that of outgoing ports, so that a free port stays free until the process listens on it.
/** The workers of Jest choose from separate ranges, because a chosen port stays free for a while. */
const WORKERS = { firstPort: 20_000, portsOfEach: 620, count: 8 };
/** Scripts and benchmarks have no number by which to divide their range, so it is wide enough for them to meet rarely. */
const SCRIPTS = { firstPort: 25_000, portCount: 3000 };
/** A broker's VIP port is two below its own. */
const PORTS_BELOW = 2;
/** A broker uses up to four adjacent ports. */
const PORTS_OF_PLACE = 4;

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

function rangeOfProcess(): { firstPort: number; portCount: number } {
  const worker = process.env.JEST_WORKER_ID;
  if (worker === undefined) return SCRIPTS;
  const share = Number(worker) % WORKERS.count;
  return { firstPort: WORKERS.firstPort + share * WORKERS.portsOfEach, portCount: WORKERS.portsOfEach };
}

/** Goes through the whole range before it returns a port again, because a chosen port stays free for a while. */
class Places {
  private static next: number | undefined;

  /** @returns the first of the adjacent ports */
  static take(ports: number): number {
    const { firstPort, portCount } = rangeOfProcess();
    const places = portCount / PORTS_OF_PLACE;
    const needed = Math.ceil(ports / PORTS_OF_PLACE);
    let place = this.next ?? Math.floor(Math.random() * places);
    if (place + needed > places) place = 0;
    this.next = place + needed;
    return firstPort + place * PORTS_OF_PLACE;
  }
}

/**
 * Returns a free loopback port. The ports that a broker uses beside it are free too: two below (VIP) and one above (replication).
 * @param count how many adjacent ports must be free, beginning with the returned one
 */
export async function freeListenPort(count = 2): Promise<number> {
  for (;;) {
    const port = Places.take(PORTS_BELOW + count) + PORTS_BELOW;
    const adjacent = Array.from({ length: count }, (_, index) => port + index);
    const free = await Promise.all([port - PORTS_BELOW, ...adjacent].map(isFree));
    if (free.every(Boolean)) return port;
  }
}
