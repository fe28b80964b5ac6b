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

const UNDECODED_MAX = 64;

/** Remembers the broker addresses that name servers have reported, to tell them from addresses that the user has entered. */
export class AdvertisedAddresses {
  private readonly brokerNames = new Map<string, string>();
  /** Distinct response bodies, the newest last. Most routes are equal, and they are needed only to explain an error. */
  private readonly undecoded = new Map<string, Command>();

  /** Wraps the client through which all requests to name servers pass. */
  watch(client: Invoker): Invoker {
    return {
      invoke: (address, command, header, options) => {
        const response = client.invoke(address, command, header, options);
        // The caller reports a failed request.
        response.then((answer) => this.note(command, answer)).catch(() => undefined);
        return response;
      },
    };
  }

  /** Explains an address to which the client has never been able to connect. */
  adviceFor(address: string): string | undefined {
    this.decodeAll();
    const name = this.brokerNames.get(address);
    if (name === undefined) return undefined;
    return (
      `The broker ${name} advertises the address ${address}, which this client has never reached. If the broker is running, ` +
      'set its brokerIP1 to a reachable address, or map the address with the client option addressMap (--addressMap)'
    );
  }

  private note(command: Command, { code, body }: Pick<Answer<Command>, 'code' | 'body'>): void {
    if (code !== ResponseCode.SUCCESS || body === undefined) return;
    if (command !== GetRouteinfoByTopic && command !== GetBrokerClusterInfo) return;
    const text = body.toString();
    this.undecoded.delete(text);
    this.undecoded.set(text, command);
    if (this.undecoded.size > UNDECODED_MAX) this.decodeAll();
  }

  private decodeAll(): void {
    const brokers = [...this.undecoded].flatMap(([text, command]) => brokersIn(command, Buffer.from(text)));
    this.undecoded.clear();
    for (const { brokerName, brokerAddrs } of brokers) {
      for (const address of brokerAddrs.values()) this.brokerNames.set(address, brokerName);
    }
  }
}

function brokersIn(command: Command, body: Buffer) {
  try {
    return command === GetRouteinfoByTopic ? decodeTopicRouteData(body).brokerDatas : [...decodeClusterInfo(body).brokerAddrTable.values()];
  } catch {
    // The sender of the request has reported the malformed body.
    return [];
  }
}
