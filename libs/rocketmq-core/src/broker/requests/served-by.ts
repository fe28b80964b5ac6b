import { ResponseCode, type Command } from '../../protocol/index.js';
import type { Handler, Reply, Request } from '../../remoting/index.js';
import type { Role } from '../roles/role.js';

/** The roles that serve a request. Every row names them, so that no request runs on a slave by oversight. */
export interface ServedBy<C extends Command = Command> {
  /** What a slave answers instead of serving the request. */
  readonly slaveReply: Reply | undefined;
  /** Whether the request changes a table that slaves copy. */
  readonly changesTable: boolean;
  /** For a request that reads or writes, depending on its header: when this is false, any broker serves it. */
  readonly when?: (request: Request<C>) => boolean;
}

/** Reads, and changes of what each broker keeps for itself. */
export const anyBroker: ServedBy = { slaveReply: undefined, changesTable: false };

export function masterOnly(code: number, remark?: string): ServedBy {
  return { slaveReply: { code, ...(remark !== undefined && { remark }) }, changesTable: false };
}

/** Java's slave accepts a change of topics or groups, and its next copy of the tables undoes it. */
export const tableChange: ServedBy = {
  ...masterOnly(ResponseCode.SYSTEM_ERROR, 'this broker is a slave: change topics and groups at the master'),
  changesTable: true,
};

/** A change that slaves take too: mqadmin sends changes of users to every broker, and consumers read from a slave while the master is away. */
export const anyBrokerChange: ServedBy = { slaveReply: undefined, changesTable: true };

const CUT_OFF: Reply = {
  code: ResponseCode.SERVICE_NOT_AVAILABLE,
  remark: 'this master reaches none of its in-sync slaves, so a fail-over would undo the change',
};

export function slaveHandler(handler: Handler<Command>, { slaveReply, when }: ServedBy): Handler<Command> {
  if (slaveReply === undefined) return handler;
  return (request) => (when?.(request) === false ? handler(request) : slaveReply);
}

export function masterHandler(handler: Handler<Command>, { changesTable, when }: ServedBy, role: Pick<Role, 'isCutOff'>): Handler<Command> {
  if (!changesTable) return handler;
  return (request) => (role.isCutOff === true && when?.(request) !== false ? CUT_OFF : handler(request));
}
