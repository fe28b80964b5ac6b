import {
  type Command,
  decodeClusterInfo,
  decodeTopicRouteData,
  GetBrokerClusterInfo,
  GetRouteinfoByTopic,
  ResponseCode,
} from '../../protocol/index.js';
import type { Answer, RemotingClient } from '../../remoting/index.js';

type Invoker = Pick<RemotingClient, 'invoke'>;

/** Remembers the broker addresses that name servers have reported, to tell them from addresses that the user has entered. */
export class AdvertisedAddresses {
  private readonly brokerNames = new Map<string, string>();

  /** Wraps the client through which all requests to name servers pass. */
  watch(client: Invoker): Invoker {
    return {
      invoke: (address, command, header, options) => {
        const response = client.invoke(address, command, header, options);
        // The caller reports a failed request or a malformed body.
        response.then((answer) => this.note(command, answer)).catch(() => undefined);
        return response;
      },
    };
  }

  /** Explains an address to which the client has never been able to connect. */
  adviceFor(address: string): string | undefined {
    const name = this.brokerNames.get(address);
    if (name === undefined) return undefined;
    return (
      `The broker ${name} advertises the address ${address}, which this client has never reached. If the broker is running, ` +
      'set its brokerIP1 to a reachable address, or map the address with the client option addressMap (--addressMap)'
    );
  }

  private note(command: Command, { code, body }: Pick<Answer<Command>, 'code' | 'body'>): void {
    if (code !== ResponseCode.SUCCESS) return;
    for (const { brokerName, brokerAddrs } of brokersIn(command, body)) {
      for (const address of brokerAddrs.values()) this.brokerNames.set(address, brokerName);
    }
  }
}

function brokersIn(command: Command, body: Buffer | undefined) {
  if (command === GetRouteinfoByTopic) return decodeTopicRouteData(body).brokerDatas;
  return command === GetBrokerClusterInfo ? decodeClusterInfo(body).brokerAddrTable.values() : [];
}
