import { innerRefusal } from '../../auth/index.js';
import { isOperationFailed, OperationFailed } from '../../base/index.js';
import {
  decodeGetBrokerMemberGroupResponseBody,
  GetBrokerMemberGroup,
  ResponseCode,
  type Command,
  type HeaderOf,
} from '../../protocol/index.js';
import type { Answer, CallOptions } from '../../remoting/index.js';
import type { RoleParts } from './role-parts.js';

/** As Java: the requests of BrokerOuterAPI. */
const TIMEOUT_MS = 3000;

/** Sends a request to one broker of the set. @throws OperationFailed, with the reason `refused` for any answer but SUCCESS and `acceptedCode` */
export type Call = <C extends Command>(command: C, header: HeaderOf<C['request']>, acceptedCode?: number) => Promise<Answer<C>>;

function succeeded<C extends Command>(command: C, answer: Answer<C>): Answer<C> {
  if (answer.code === ResponseCode.SUCCESS) return answer;
  throw new OperationFailed('refused', `${command.name} failed with ${innerRefusal(answer)}`, { cause: answer.code });
}

/** Whether a `Call` has failed because the other broker does not accept the credentials of this one. */
export const isLoginRefusal = (error: unknown): boolean => isOperationFailed(error) && error.cause === ResponseCode.NO_PERMISSION;

export function callsTo(
  address: string,
  { client }: Pick<RoleParts, 'client'>,
  signal: AbortSignal,
  options: Partial<CallOptions> = {},
): Call {
  return async (command, header, acceptedCode) => {
    const answer = await client.invoke(address, command, header, { timeoutMs: TIMEOUT_MS, signal, ...options });
    return answer.code === acceptedCode ? answer : succeeded(command, answer);
  };
}

/** The registered brokers of this set: their addresses by id. @throws OperationFailed when no name server answers */
export async function membersOf(
  { nameServers, config }: Pick<RoleParts, 'nameServers' | 'config'>,
  signal: AbortSignal,
): Promise<ReadonlyMap<number, string>> {
  if (nameServers === undefined) return new Map();
  const header = { clusterName: config.brokerClusterName, brokerName: config.brokerName };
  const answer = await nameServers.invoke(GetBrokerMemberGroup, header, { timeoutMs: TIMEOUT_MS, signal });
  return decodeGetBrokerMemberGroupResponseBody(succeeded(GetBrokerMemberGroup, answer).body).brokerMemberGroup?.brokerAddrs ?? new Map();
}
