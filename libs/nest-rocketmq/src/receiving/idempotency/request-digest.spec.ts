import type { ReceivedMessage } from 'rocketmq-core/client';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import { jsonCodec } from '../../topics/codec.js';
import { withNumberMark } from '../../topics/number-mark.js';
import { fingerprintOf } from './fingerprint.js';
import { isSameRequest, requestDigestOf } from './request-digest.js';

function digestOf(body: string, payload: unknown) {
  const message = { topic: 'payments', tags: 'card', properties: new Map(), body: Buffer.from(body) };
  return requestDigestOf({ getMessage: () => message, getPattern: () => 'pay' } as unknown as RocketMQContext, payload, false);
}

describe('the digest of a request', () => {
  it('has the values that release 0.13.0 stores', () => {
    const payload = { to: 'ada', lines: [1, null, true], at: new Date(0), file: Buffer.from('a'), ids: new Set([2n, 1n]) };
    expect(digestOf('body', payload)).toEqual({
      route: '5I58gbu2aQv3f3ApL1AcQj',
      body: 'Iw2DWNyOiJC0xY3utikS7i',
      payload: 'ke5b6MGpLciKn2ilzw7K4_',
    });
  });

  it('is the same with and without the mark of large numbers, as is the fingerprint', () => {
    const { body, properties } = withNumberMark(jsonCodec.encode({ at: 1_800_000_000_123 * 1e6 })) as { body: Buffer; properties: object };
    const [marked, unmarked] = [Object.entries(properties), []].map((entries) => {
      const message = { topic: 'payments', tags: 'card', keys: [], properties: new Map(entries), body } as unknown as ReceivedMessage;
      const context = { getMessage: () => message, getPattern: () => 'pay' } as unknown as RocketMQContext;
      return [requestDigestOf(context, jsonCodec.decode(body, message), false), fingerprintOf(message, message.properties)];
    });
    expect(marked).toEqual(unmarked);
  });

  it('compares only the bodies if a payload hides its content', () => {
    class Money {
      readonly #cents = 5;
      get cents() {
        return this.#cents;
      }
    }
    const first = digestOf('5', new Money());
    expect(['5', '9'].map((body) => isSameRequest(first, digestOf(body, new Money())))).toEqual([true, false]);
  });
});
