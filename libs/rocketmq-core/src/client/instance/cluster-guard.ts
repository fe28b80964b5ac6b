import { GetRouteinfoByTopic, ResponseCode } from '../../protocol/index.js';
import type { RemotingClient } from '../../remoting/index.js';
import type { ClientOptions } from '../config/client-options.js';
import { CallRefused, InvalidInput } from '../errors.js';

type Invoker = Pick<RemotingClient, 'invoke'>;

/**
 * Lets requests through only to the name servers that know the topic of `expected`, so that the client never learns of another cluster's brokers.
 * An address is checked when it first responds, because a port that is closed at startup may lead anywhere later.
 * @param remoting asks for the topic, which belongs to no namespace
 */
export function guardCluster(client: Invoker, remoting: Invoker, expected: ClientOptions['expectedCluster']): Invoker {
  if (expected === undefined) return client;
  const verified = new Set<string>();
  return {
    invoke: async (address, command, header, options) => {
      if (!verified.has(address)) {
        const limits = { timeoutMs: options.timeoutMs, signal: options.signal };
        const answer = await remoting.invoke(address, GetRouteinfoByTopic, { topic: expected.topic }, limits);
        if (answer.code === ResponseCode.TOPIC_NOT_EXIST) throw new InvalidInput('namesrvAddr', expected.refusal(address));
        if (answer.code !== ResponseCode.SUCCESS) throw new CallRefused(GetRouteinfoByTopic.name, 'the name server', answer);
        verified.add(address);
      }
      return client.invoke(address, command, header, options);
    },
  };
}
