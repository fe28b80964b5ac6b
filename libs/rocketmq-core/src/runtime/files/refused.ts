import { codeOf, messageOf, OperationFailed } from '../../base/index.js';

/** Too many open files or too little memory: such errors pass. Other errors of an open repeat until an operator repairs the disk. */
const PASSING = new Set<unknown>(['EMFILE', 'ENFILE', 'ENOMEM']);

/** The error of the FileSystem port: reason `io`, the system error as cause. */
export function refused(action: string, path: string, cause: unknown): OperationFailed {
  const retriable = action === 'open' && PASSING.has(codeOf(cause));
  return new OperationFailed('io', `${action} ${path}: ${messageOf(cause)}`, { cause, retriable });
}
