import { HANDOVER_REMARK, isWriteable } from '../../protocol/index.js';
import type { Clock } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import { type BrokerConfig, isMaster } from '../config/broker-config.js';
import type { WriteAvailability } from '../flow-control/write-availability.js';
import { earlySendProblem } from './send-target.js';

interface RefusalSources {
  readonly config: BrokerConfig;
  readonly store: MessageStore;
  readonly writing: WriteAvailability;
  readonly runtime: { readonly clock: Clock };
}

const withRemedy = (reason: string | undefined, remedy: string) => (reason === undefined ? undefined : `${reason}. ${remedy}`);

function diskRefusal({ config, store, writing }: RefusalSources): string | undefined {
  const { status, writeProblem } = store;
  if (status.kind === 'failed') return withRemedy(writeProblem, 'Repair or replace the disk, and restart the broker');
  // A slave closes its store for a moment to shorten its log.
  if (status.kind !== 'running') return undefined;
  // The reason for a full disk contains its remedy.
  if (writeProblem !== undefined || !isMaster(config)) return writeProblem;
  if (writing.isBusy)
    return `the disk has blocked writes for more than ${config.osPageCacheBusyTimeOutMills} ms. Check whether it is overloaded or failing`;
  const failure = store.findWriteFailure();
  return withRemedy(failure && `the store cannot write: ${failure}`, 'Make the disk writable again, or replace it');
}

function replicaRefusal({ store }: RefusalSources): string | undefined {
  const { replicaProblem } = store;
  // A planned change of the master ends by itself.
  if (replicaProblem === HANDOVER_REMARK) return undefined;
  return withRemedy(replicaProblem, 'Start the missing slaves, or check their logs and their connection to the master');
}

function settingRefusal({ config, runtime }: RefusalSources): string | undefined {
  if (!isWriteable(config.brokerPermission))
    return `writing is forbidden by brokerPermission=${config.brokerPermission}. Set brokerPermission=6 when the broker should take messages again`;
  return withRemedy(earlySendProblem(config, runtime.clock), 'Wait until then, or remove startAcceptSendRequestTimeStamp');
}

/**
 * Why the broker refuses messages whatever their content, followed by the remedy. For a slave, these are the messages of its master. Each
 * cause is the condition that the send path tests, read at the time of the call, so a refusal ends with its cause.
 */
export function standingRefusal(sources: RefusalSources): string | undefined {
  return diskRefusal(sources) ?? (isMaster(sources.config) ? (replicaRefusal(sources) ?? settingRefusal(sources)) : undefined);
}
