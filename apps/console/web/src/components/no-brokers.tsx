import { useSession } from '../api/session.js';
import { useI18n } from '../i18n/index.js';
import { Notice } from './status.js';

export function NoBrokers() {
  const { t } = useI18n();
  const { nameServers } = useSession();
  return (
    <Notice tone="warning" title={t.overview.noBrokers}>
      <p>{t.advice.startBroker}</p>
      <pre>{`npx --no-install rocketmq-broker -n "${nameServers.join(';')}"`}</pre>
    </Notice>
  );
}
