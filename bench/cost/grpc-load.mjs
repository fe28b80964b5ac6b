// The light load for gRPC: calls of SendMessage, with the field numbers of apache.rocketmq.v2. Bytes are Latin-1 strings.
import { once } from 'node:events';
import { connect } from 'node:http2';
import { labelsOf } from '../labels.mjs';
import { BODY, together } from './light-load.mjs';

const varint = (value) => (value < 128 ? String.fromCharCode(value) : String.fromCharCode((value & 127) | 128) + varint(value >> 7));
const field = (number, value) =>
  typeof value === 'number' ? varint(number * 8) + varint(value) : varint(number * 8 + 2) + varint(value.length) + value;
const call = { ':method': 'POST', ':path': '/apache.rocketmq.v2.MessagingService/SendMessage', 'content-type': 'application/grpc' };
const headers = { ...call, te: 'trailers', 'grpc-timeout': '30S', 'x-mq-client-id': 'bench', 'x-mq-language': 'JAVA' };
const OK = field(1, 20_000);

function request(n) {
  const { keys, tag, properties } = labelsOf(n);
  const system = field(1, tag) + field(2, keys) + field(3, `017F00000112AB3C4D5E6F${1e11 + n}`) + field(6, 1) + field(8, 'bench');
  const customer = field(1, 'customer') + field(2, properties.customer);
  const message = field(1, field(1, field(2, 'first')) + field(2, customer) + field(3, system) + field(4, BODY));
  return `\0\0\0${String.fromCharCode(message.length >> 8, message.length & 255)}${message}`;
}

export function grpcSends(port, { count }) {
  const session = connect(`http://127.0.0.1:${port}`);
  let sent = 0;
  return (end = sent + count) =>
    together(64, async () => {
      while (sent < end) {
        const [answer] = await once(session.request(headers).end(request(sent++), 'latin1').resume(), 'data');
        if (!answer.includes(OK, 'latin1')) throw new Error(`refused: ${answer}`);
      }
    });
}
