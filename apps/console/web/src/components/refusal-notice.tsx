import type { BrokerRow } from '../api/contract.js';
import { useI18n } from '../i18n/index.js';
import { Cause } from './cause.js';
import { Notice } from './status.js';

/** Appears while the broker refuses messages. */
export function RefusalNotice({ brokerName, address, role, figures }: BrokerRow) {
  const { t } = useI18n();
  if (figures?.refusal === undefined) return null;
  return (
    <Notice tone="bad" title={role === 'master' ? t.overview.refuses(brokerName) : t.overview.slaveRefuses(brokerName, address)}>
      <Cause text={figures.refusal}>
        <p className="sentence">{figures.refusal}.</p>
      </Cause>
    </Notice>
  );
}
