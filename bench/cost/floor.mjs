// The least that a server in Node does for a send: it cuts frames, appends them to a file once in a turn, and answers.
// Usage: node bench/cost/floor.mjs <port> <file>
import { fdatasync, openSync, writevSync } from 'node:fs';
import { createServer } from 'node:net';
import { FrameSplitter } from 'rocketmq-core/protocol';

const file = openSync(process.argv[3], 'a');
const OPAQUE = Buffer.from('"opaque":');
/** A binary header with the code 0, as long as the answer of a broker. */
const ANSWER = Buffer.concat([Buffer.from([0, 0, 1, 44, 1, 0, 1, 40])], 304);
const [chunks, answers] = [[], []];

function opaqueOf(frame) {
  if (frame[4] === 1) return frame.readInt32BE(13);
  let opaque = 0;
  for (let at = frame.lastIndexOf(OPAQUE, frame.readUIntBE(5, 3)) + OPAQUE.length; frame[at] >= 0x30; at++)
    opaque = opaque * 10 + frame[at] - 0x30;
  return opaque;
}

function endTurn() {
  writevSync(file, chunks.splice(0));
  for (const [socket, bytes] of answers.splice(0)) socket.write(bytes);
}

setInterval(() => fdatasync(file, () => undefined), 500);
createServer({ noDelay: true }, (socket) => {
  const splitter = new FrameSplitter();
  socket.on('data', (chunk) => {
    const opaques = [];
    splitter.push(chunk, (frame) => opaques.push(opaqueOf(frame)));
    const bytes = Buffer.allocUnsafe(opaques.length * ANSWER.length).fill(ANSWER);
    opaques.forEach((opaque, index) => bytes.writeInt32BE(opaque, index * ANSWER.length + 13));
    answers.push([socket, bytes]);
    if (chunks.push(chunk) === 1) setImmediate(endTurn);
  });
}).listen(Number(process.argv[2]), '127.0.0.1', 1024);
