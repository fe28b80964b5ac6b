import type { GroupDetail } from '../../api/contract.js';
import { useI18n } from '../../i18n/index.js';

/** The value of `maxReconsumeTimes` with which a message is retried forever. */
const UNLIMITED = 0x7fff_ffff;

/** The limit that the members apply, or its range if they differ. A listener's own limit takes precedence over the group's. */
export function MaxRetries({ members, settings }: GroupDetail) {
  const { t, format } = useI18n();
  const reported = members.map(({ retryLimit }) => retryLimit);
  const isKnown = reported.length > 0 && !reported.includes(undefined);
  const limits = (reported.length > 0 ? reported : [undefined])
    .flatMap((limit) => (typeof limit === 'number' ? limit : (settings?.retryMaxTimes ?? [])))
    .sort((a, b) => a - b);
  const ends = new Set([limits[0], limits.at(-1)].map((limit) => (limit === UNLIMITED ? t.groups.unlimited : format.number(limit))));
  const isOfClient = reported.some((limit) => typeof limit === 'number');
  const source = members.some(({ hasOwnRetryLimit }) => hasOwnRetryLimit) ? t.groups.setByListener : t.groups.clientDefault;
  return (
    <>
      {[...ends].join('–')}
      {(isOfClient || !isKnown) && <small>{isKnown ? source : t.groups.unlessSetByListener}</small>}
    </>
  );
}
