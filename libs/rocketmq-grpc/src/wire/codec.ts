import protobuf from 'protobufjs/light.js';
import { messageOf } from 'rocketmq-core/internal/base';
import { type Decoded, type Encodable, type Field, type MessageName, schema } from './schema.js';
import { GrpcRefusal, GrpcStatus } from './status.js';

/** Before each message of a call: a flag for compression, and the size as an int32. */
export const PREFIX_SIZE = 5;
/** Two bytes can stand for an object, so the size of a message does not limit the memory and time of decoding it. */
const FIELDS_MAX = 65_536;

class CountingReader extends protobuf.BufferReader {
  private fieldCount = 0;

  override tag(): number {
    if (++this.fieldCount > FIELDS_MAX) throw new RangeError(`the protobuf message has more than ${FIELDS_MAX} fields`);
    return super.tag();
  }
}

const ruleTraits = { repeated: { rule: 'repeated' }, map: { keyType: 'string' }, optional: { options: { proto3_optional: true } } };

function typeOf(fields: Readonly<Record<string, Field>>): protobuf.IType {
  const described: Record<string, protobuf.IField> = {};
  const oneofs: Record<string, protobuf.IOneOf> = {};
  for (const [name, [id, type, rule]] of Object.entries(fields)) {
    const isEnum = !(type in schema || type in protobuf.types.basic);
    described[name] = { id, type: isEnum ? 'int32' : type, ...(rule && ruleTraits[rule]) };
    // This is how proto3 defines `optional`.
    if (rule === 'optional') oneofs[`_${name}`] = { oneof: [name] };
  }
  return { fields: described, oneofs };
}

/** Turns the messages of the schema into bytes and back. */
export class Codec {
  private readonly types: Readonly<Record<MessageName, protobuf.Type>>;

  constructor() {
    const nested = Object.fromEntries(Object.entries(schema).map(([name, fields]) => [name, typeOf(fields)]));
    this.types = protobuf.Root.fromJSON({ nested }).resolveAll().nested as Record<MessageName, protobuf.Type>;
  }

  /** Bodies are views of `bytes`. @throws Refusal */
  decode<N extends MessageName>(name: N, bytes: Buffer): Decoded<N> {
    try {
      return this.types[name].decode(new CountingReader(bytes)) as unknown as Decoded<N>;
    } catch (error) {
      throw new GrpcRefusal(GrpcStatus.INTERNAL, `failed to decode the ${name}: ${messageOf(error)}`);
    }
  }

  /** @returns the messages in one buffer, each behind its prefix */
  encode<N extends MessageName>(name: N, messages: readonly Encodable<N>[]): Buffer {
    const writer = protobuf.Writer.create();
    const ends = messages.map((message) => this.types[name].encode(message, writer.bool(false).fixed32(0)).len);
    const bytes = writer.finish() as Buffer;
    let start = 0;
    for (const end of ends) {
      bytes.writeUInt32BE(end - start - PREFIX_SIZE, start + 1);
      start = end;
    }
    return bytes;
  }
}
