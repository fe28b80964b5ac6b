import { UNCONFIRMED_REMARK } from '../../auth/index.js';
import { assert } from '../../base/index.js';
import { ResponseCode, type Command } from '../../protocol/index.js';
import type { Handler, Reply, Request } from '../../remoting/index.js';
import type { Role, TableChange } from '../roles/role.js';

/** The roles that serve a request. Every row names them, so that no request runs on a slave by oversight. */
export interface ServedBy<C extends Command = Command> {
  /** What a slave answers instead of serving the request. */
  readonly slaveReply: Reply | undefined;
  /** What the request changes in the tables that slaves copy. */
  readonly change?: (request: Request<C>) => TableChange;
  /** For a request that reads or writes, depending on its header: when this is false, any broker serves it. */
  readonly when?: (request: Request<C>) => boolean;
}

/** Reads, and changes of what each broker keeps for itself. */
export const anyBroker: ServedBy = { slaveReply: undefined };

export function masterOnly(code: number, remark?: string): ServedBy {
  return { slaveReply: { code, ...(remark !== undefined && { remark }) } };
}

/** Java's slave accepts a change of topics or groups, and its next copy of the tables undoes it. */
const atMaster = masterOnly(ResponseCode.SYSTEM_ERROR, 'this broker is a slave: change topics and groups on the master');

export const topicChange: ServedBy = { ...atMaster, change: () => ({ tables: ['topics'] }) };
export const groupChange: ServedBy = { ...atMaster, change: () => ({ tables: ['groups'] }) };
export const modeChange: ServedBy = { ...atMaster, change: () => ({ tables: ['modes'] }) };
/** Slaves take it too: mqadmin sends changes of users to every broker. */
export const userChange: ServedBy = { ...anyBroker, change: () => ({ tables: ['users'] }) };
/** Slaves take it too: consumers read from a slave while the master is away. */
export const offsetChange: ServedBy = { ...anyBroker, change: () => ({ tables: ['offsets'] }) };

export const unavailable = (remark: string): Reply => ({ code: ResponseCode.SERVICE_NOT_AVAILABLE, remark });

export function slaveHandler(handler: Handler<Command>, { slaveReply, when }: ServedBy): Handler<Command> {
  if (slaveReply === undefined) return handler;
  return (request) => (when?.(request) === false ? handler(request) : slaveReply);
}

type ConfirmingRole = Pick<Role, 'changeRefusal' | 'confirmChange'>;

/** A change is answered like a send: when the in-sync replicas have it. */
export async function changeAndConfirm(
  apply: () => ReturnType<Handler<Command>>,
  change: () => TableChange,
  role: ConfirmingRole,
): Promise<Reply> {
  const { changeRefusal } = role;
  if (changeRefusal !== undefined) return unavailable(`nothing was changed, because a failover would undo the change: ${changeRefusal}`);
  const reply = await apply();
  assert('code' in reply, 'the handler of a request that changes metadata must return a reply or a promise of one');
  const doubt = reply.code === ResponseCode.SUCCESS ? await role.confirmChange?.(change()) : undefined;
  return doubt === undefined ? reply : unavailable(`${UNCONFIRMED_REMARK} (${doubt})`);
}

export function masterHandler(handler: Handler<Command>, { change, when }: ServedBy, role: ConfirmingRole): Handler<Command> {
  if (change === undefined) return handler;
  return (request) => {
    const apply = () => handler(request);
    return when?.(request) === false ? apply() : changeAndConfirm(apply, () => change(request), role);
  };
}
