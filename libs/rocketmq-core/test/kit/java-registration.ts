import { connect } from 'node:net';
import { connect as connectByTls, type ConnectionOptions } from 'node:tls';

const getBrokerRuntimeInfo = 28;
const getBrokerClusterInfo = 106;
const success = 0;
/** What a broker with access control answers to a request without a signature: 5.x with this code, 4.9 with the name of an exception. */
const noPermission = 16;
const aclException = /AclException/;
const pollMs = 50;

interface Answer {
  readonly code: number;
  readonly remark: string;
  readonly body: string;
}

/** Sends a request with a JSON header and no body. Independent of the library, because it checks the servers that the library is compared with. */
function ask(address: string, requestCode: number, tls?: ConnectionOptions): Promise<Answer> {
  const [host, port] = address.split(':');
  const header = Buffer.from(JSON.stringify({ code: requestCode, language: 'JAVA', version: 479, opaque: 1, flag: 0 }));
  const frame = Buffer.alloc(8 + header.length);
  frame.writeInt32BE(4 + header.length, 0);
  frame.writeInt32BE(header.length, 4);
  header.copy(frame, 8);
  return new Promise((resolve, reject) => {
    let received = Buffer.alloc(0);
    const begin = () => void socket.write(frame);
    const socket = tls === undefined ? connect(Number(port), host, begin) : connectByTls(Number(port), host, tls, begin);
    socket.on('error', reject);
    socket.on('close', () => reject(new Error(`${address} closed the connection`)));
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < 8 || received.length < 4 + received.readInt32BE(0)) return;
      const bodyFrom = 8 + (received.readInt32BE(4) & 0xffffff);
      const { code, remark = '' } = JSON.parse(received.toString('utf8', 8, bodyFrom)) as { code: number; remark?: string };
      resolve({ code, remark, body: received.toString('utf8', bodyFrom, 4 + received.readInt32BE(0)) });
      socket.destroy();
    });
  });
}

async function until(what: string, holds: () => Promise<true | string>, timeoutMs: number): Promise<void> {
  const end = Date.now() + timeoutMs;
  for (;;) {
    const answer = await holds();
    if (answer === true) return;
    if (Date.now() > end) throw new Error(`${what} not within ${timeoutMs} ms: ${answer}`);
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}

/** Waits until the name server knows the broker. Apache brokers of 5.x report their start before that. */
export async function registered(
  nameServer: string,
  brokerAddress: string,
  { timeoutMs, tls }: { readonly timeoutMs: number; readonly tls: ConnectionOptions | undefined },
): Promise<void> {
  const isThere = async () => {
    const { body } = await ask(nameServer, getBrokerClusterInfo, tls);
    return body.includes(`"${brokerAddress}"`) || body;
  };
  await until(`${brokerAddress} registered with ${nameServer}`, isThere, timeoutMs);
}

/**
 * Waits until an Apache broker has sampled its figures, which it does once a second. Until the first sample it answers requests for its state with
 * the stack trace of a NoSuchElementException (StoreStatsService.getPutTps). A broker that refuses strangers is ready when it does so.
 */
export async function sampled(
  brokerAddress: string,
  { timeoutMs, tls }: { readonly timeoutMs: number; readonly tls: ConnectionOptions | undefined },
): Promise<void> {
  const answers = async () => {
    const { code, remark } = await ask(brokerAddress, getBrokerRuntimeInfo, tls);
    return code === success || code === noPermission || aclException.test(remark) || remark;
  };
  await until(`figures of ${brokerAddress}`, answers, timeoutMs);
}
