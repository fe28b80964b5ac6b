// A load that needs less CPU time than the broker it measures. Its frames have the fields of Java's client. It checks only the code of each response.
import { once } from 'node:events';
import { connect } from 'node:net';
import { RequestCode, VERSION } from 'rocketmq-core/internal/protocol';
import { labelText } from './labels.mjs';

const QUEUES = 8;

// Frames are Latin-1 strings, one character for each byte.
const int16 = (value) => String.fromCharCode((value >> 8) & 255, value & 255);
const int32 = (value) => int16(value >> 16) + int16(value);

function frameOf(code, opaque, ext, body) {
  const header = `{"code":${code},"extFields":${JSON.stringify(ext)},"flag":0,"language":"JAVA","opaque":${opaque},"serializeTypeCurrentRPC":"JSON","version":${VERSION}}`;
  return int32(4 + header.length + body.length) + int32(header.length) + header + body;
}

let serial = 0;

function sendFrame(opaque, { topic, tag, size, queues = QUEUES, queueId = opaque % queues }) {
  const i = `${labelText(serial, tag)}UNIQ_KEY\x017F00000112AB3C4D5E6F${1e11 + ++serial}\x02WAIT\x01true\x02`;
  const [d, e, g] = [queues, queueId, Date.now()].map(String);
  const ext = { a: 'bench', b: topic, c: 'TBW102', d, e, f: '0', g, h: '0', i, j: '0', k: 'false', m: 'false', n: 'broker-a' };
  return frameOf(RequestCode.SEND_MESSAGE_V2, opaque, ext, 'x'.repeat(size));
}

export const PREPARED_FRAMES = 8192;
const JSON_SUCCESS = Buffer.from('{"code":0,');

/** Checks the responses where they arrive, without a Buffer for each. @returns the option `onread` of a socket */
function countingReader(onResponses) {
  const buffer = Buffer.alloc(2 ** 20);
  let kept = 0;
  const callback = (length) => {
    const end = kept + length;
    let [at, count] = [0, 0];
    for (; at + 4 <= end && at + 4 + buffer.readInt32BE(at) <= end; at += 4 + buffer.readInt32BE(at), count++) {
      for (let index = 0; index < JSON_SUCCESS.length; index++)
        if (buffer[at + 8 + index] !== JSON_SUCCESS[index])
          throw new Error(`refused: ${buffer.toString('latin1', at + 8, at + 4 + buffer.readInt32BE(at))}`);
    }
    kept = buffer.copy(buffer, 0, at, end);
    onResponses(count);
  };
  return { buffer: () => buffer.subarray(kept), callback };
}

/**
 * Repeats frames that it has encoded in advance, so that it leaves nearly all of a core to a second broker.
 * @param pattern gives single frames their own `topic`, `tag` or `queueId`
 * @returns a function that sends a number of messages, of which `window` are open at a time
 */
export async function preparedSends(port, { window, pattern = [], ...messages }) {
  const frames = Array.from({ length: PREPARED_FRAMES }, (_, opaque) => sendFrame(opaque, { ...messages, ...pattern[opaque] }));
  const offsets = [0];
  for (const { length } of frames) offsets.push(offsets.at(-1) + length);
  const bytes = Buffer.from(frames.join(''), 'latin1');
  let [sent, answered, end, onEnd] = [0, 0, 0];
  const fill = () => {
    while (sent < Math.min(end, answered + window)) {
      const first = sent % PREPARED_FRAMES;
      const count = Math.min(end - sent, answered + window - sent, PREPARED_FRAMES - first);
      socket.write(bytes.subarray(offsets[first], offsets[first + count]));
      sent += count;
    }
  };
  const onread = countingReader((count) => {
    answered += count;
    if (answered === end) onEnd();
    else fill();
  });
  const socket = connect({ port, host: '127.0.0.1', noDelay: true, onread });
  await once(socket, 'connect');
  // A broker may close a connection that has been idle.
  socket.on('end', () => answered < end && socket.destroy(new Error('the broker has closed the connection')));
  return (count) =>
    new Promise((resolve) => {
      [end, onEnd] = [end + count, resolve];
      fill();
    });
}
