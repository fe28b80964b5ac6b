import { isOperationFailed, OperationFailed } from '../../base/index.js';
import type { Command, HeaderOf } from '../../protocol/index.js';
import type { Answer } from '../../remoting/index.js';
import { CallRefused, isCallRefused, isNoPermission } from '../errors.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';

const OWN_USERS =
  "name servers do not share the brokers' users, so make this change as their initAuthenticationUser, or as the user of their innerClientAuthenticationCredentials";

/** A change that every name server needs. One that is down must not keep it from the others, which clients are using. */
export class NameServerChange {
  private readonly unreachable = new Map<string, OperationFailed>();

  constructor(
    private readonly call: AdminCall,
    private readonly limits: AdminCallLimits,
  ) {}

  /** Skips the name servers that an earlier request has not reached. @throws CallRefused, OperationFailed */
  async send<C extends Command>(command: C, header: HeaderOf<C['request']>): Promise<Answer<C>[]> {
    const answers: Answer<C>[] = [];
    for (const address of this.call.nameServerAddresses) {
      if (this.unreachable.has(address)) continue;
      try {
        answers.push(await this.call.nameServerAt(address, command, header, this.limits));
      } catch (error) {
        if (isCallRefused(error) && isNoPermission(error))
          throw new CallRefused(command.name, address, { code: error.responseCode, remark: `${error.remark} (${OWN_USERS})` });
        if (!isOperationFailed(error) || (error.reason !== 'connection' && error.reason !== 'timeout')) throw error;
        this.unreachable.set(address, error);
      }
    }
    return answers;
  }

  /** @param describe gets the addresses of the name servers that were not reached @throws OperationFailed */
  assertComplete(describe: (addresses: string) => string): void {
    const [cause] = this.unreachable.values();
    if (cause === undefined) return;
    const message = `${describe([...this.unreachable.keys()].join(' and '))}: ${cause.message}`;
    throw new OperationFailed(cause.reason, message, { cause, sent: true, retriable: cause.retriable });
  }
}

/** A `NameServerChange` of one request. @throws CallRefused, OperationFailed */
export async function changeNameServers<C extends Command>(
  call: AdminCall,
  command: C,
  header: HeaderOf<C['request']>,
  limits: AdminCallLimits,
): Promise<Answer<C>[]> {
  const change = new NameServerChange(call, limits);
  const answers = await change.send(command, header);
  change.assertComplete((addresses) =>
    answers.length > 0 ? `the change was applied on all name servers except ${addresses}` : 'no name server has confirmed the change',
  );
  return answers;
}
