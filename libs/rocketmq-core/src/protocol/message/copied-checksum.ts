import { TRANS_HALF_TOPIC } from '../names.js';
import { parseProperties } from './properties.js';
import { PropertyName } from './property-name.js';
import { transactionType } from './sys-flags.js';

interface CheckedRecord {
  readonly topic: string;
  readonly sysFlag: number;
  readonly propertiesText: string;
}

/** A broker sets each of these only when it stores a message again: for a retry, a further round of the timer, or a transaction check. */
const PROPERTIES_OF_COPIES = [
  PropertyName.RETRY_TOPIC,
  PropertyName.TIMER_ROLL_TIMES,
  PropertyName.TRANSACTION_CHECK_TIMES,
  PropertyName.TRAN_PREPARED_QUEUE_OFFSET,
];

/**
 * Whether the property checksum of a record may be that of an earlier record, so that a mismatch is no sign of damage.
 *
 * Without `enabledAppendPropCRC`, a broker may have copied the checksum with the other properties when it stored a message again, as Apache's does.
 * Such a copy has the property once, because it passes through a map. A broker with the setting appends the new checksum behind the copied one.
 */
export function mayHaveCopiedChecksum({ topic, sysFlag, propertiesText }: CheckedRecord): boolean {
  if (propertiesText.indexOf(PropertyName.CRC32) !== propertiesText.lastIndexOf(PropertyName.CRC32)) return false;
  const properties = parseProperties(propertiesText);
  const hasWaited = properties.get(PropertyName.REAL_TOPIC) === topic;
  const isCommitted = transactionType(sysFlag) === 'commit' && properties.has(PropertyName.PGROUP) && topic !== TRANS_HALF_TOPIC;
  return hasWaited || isCommitted || PROPERTIES_OF_COPIES.some((name) => properties.has(name));
}
