// The least that a server in Node does for a send: it cuts frames, appends them to a file once in a turn, and answers.
// Usage: node bench/cost/floor.mjs <port> <gRPC port> <file>
import { fdatasync, openSync, writevSync } from 'node:fs';
import { createServer as createHttp2Server } from 'node:http2';
import { createServer } from 'node:net';
import { FrameSplitter } from 'rocketmq-core/protocol';

const file = openSync(process.argv[4], 'a');
const OPAQUE = Buffer.from('"opaque":');
/** A binary header with the code 0, as long as the answer of a broker. */
const ANSWER = Buffer.concat([Buffer.from([0, 0, 1, 44, 1, 0, 1, 40])], 304);
/** A gRPC message with the status OK. */
const GRPC_ANSWER = Buffer.from('00000000060a0408a09c01', 'hex');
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
  for (const answer of answers.splice(0)) answer();
}

function store(chunk, answer) {
  answers.push(answer);
  if (chunks.push(chunk) === 1) setImmediate(endTurn);
}

setInterval(() => fdatasync(file, () => undefined), 500);
createServer({ noDelay: true }, (socket) => {
  const splitter = new FrameSplitter();
  socket.on('data', (chunk) => {
    const opaques = [];
    splitter.push(chunk, (frame) => opaques.push(opaqueOf(frame)));
    const bytes = Buffer.allocUnsafe(opaques.length * ANSWER.length).fill(ANSWER);
    opaques.forEach((opaque, index) => bytes.writeInt32BE(opaque, index * ANSWER.length + 13));
    store(chunk, () => socket.write(bytes));
  });
}).listen(Number(process.argv[2]), '127.0.0.1', 1024);
createHttp2Server()
  .listen(Number(process.argv[3]), '127.0.0.1')
  .on('stream', (stream) => {
    stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.once('data', (chunk) => store(chunk, () => stream.end(GRPC_ANSWER)));
  });
