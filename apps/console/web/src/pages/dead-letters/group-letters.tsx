import { rowButton } from '../../components/action-dialog.js';
import { useColumns } from '../../components/columns.js';
import type { Column } from '../../components/data-table.js';
import { Page } from '../../components/layout.js';
import { Badge } from '../../components/status.js';
import type { DeadLetterRow } from '../../api/contract.js';
import { useApi } from '../../api/queries.js';
import { useSession } from '../../api/session.js';
import { useI18n } from '../../i18n/index.js';
import { useMessageColumns } from '../../message/message-columns.js';
import { isFiltered, useFilter } from '../../message/message-filter.js';
import { MessageSearch } from '../../message/message-search.js';
import { useRoute } from '../../navigation/route.js';
import { ResendDialog } from './resend-dialog.js';
import { ResendJobs } from './resend-jobs.js';

const listedReasons = 5;

/** The most frequent reasons among the listed dead letters, each a link to its filter. */
function Reasons({ letters }: { letters: readonly DeadLetterRow[] }) {
  const { t } = useI18n();
  const { hrefWith } = useRoute();
  const counts = new Map<string, number>();
  for (const { reason } of letters) if (reason) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  if (counts.size === 0) return null;
  const frequent = [...counts].sort(([, a], [, b]) => b - a).slice(0, listedReasons);
  return (
    <div className="toolbar reasons">
      <span className="muted">{t.letters.reasons}</span>
      {frequent.map(([reason, count]) => (
        <a key={reason} href={hrefWith({ reason })} title={reason}>
          <Badge tone="bad">{`${count} × ${reason}`}</Badge>
        </a>
      ))}
    </div>
  );
}

export function GroupLetters({ group }: { group: string }) {
  const { t, format } = useI18n();
  const filter = { ...useFilter(), reason: useRoute().params.reason };
  const counts = useApi('GET dead-letter-groups', {}).data?.groups.find((row) => row.group === group);
  const { stored, keys, body } = useMessageColumns();
  const { topic, number } = useColumns();
  const columns: Column<DeadLetterRow>[] = [
    stored,
    { title: t.filter.reason, value: (row) => row.reason ?? t.letters.noReason },
    number(t.messages.failures, (row) => row.reconsumeTimes, 85),
    { ...topic, width: 130 },
    keys,
    body,
  ];
  if (!useSession().readOnly) {
    columns.push({
      title: t.common.actions,
      width: 100,
      render: (row) => <ResendDialog group={group} filter={{ id: row.offsetMessageId }} label={t.resend.one} button={rowButton} />,
    });
  }
  const actions = (
    <>
      {counts && <span className="muted">{t.letters.counts(format.number(counts.pending), format.number(counts.messages))}</span>}
      <ResendDialog
        group={group}
        filter={filter}
        label={isFiltered(filter) ? t.resend.matching : t.resend.all}
        button={{ type: 'primary' }}
      />
    </>
  );
  return (
    <Page name="dead-letters" subject={group} actions={actions}>
      <ResendJobs group={group} />
      <MessageSearch
        route="GET dead-letters"
        source={{ group }}
        filter={filter}
        label={t.pages['dead-letters']}
        empty={t.letters.empty}
        columns={columns}
        summary={(letters) => <Reasons letters={letters} />}
      />
    </Page>
  );
}
