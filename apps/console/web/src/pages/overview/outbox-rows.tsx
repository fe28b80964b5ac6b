import { ActionDialog } from '../../components/action-dialog.js';
import { Notice } from '../../components/status.js';
import { call } from '../../api/call.js';
import type { OutboxRow } from '../../api/contract.js';
import { useI18n } from '../../i18n/index.js';

const button = { size: 'small' } as const;

function Retry({ rows, label }: { rows: readonly OutboxRow[]; label: string }) {
  const { t } = useI18n();
  const topics = [...new Set(rows.map(({ topic }) => topic))];
  const retry = (topic: string) => call('POST outbox/retry', { topic, ids: rows.filter((row) => row.topic === topic).map(({ id }) => id) });
  return (
    <ActionDialog
      needs={{ action: 'send', topic: topics.length === 1 ? topics[0] : undefined }}
      button={button}
      label={label}
      submitLabel={t.outbox.retry}
      success={t.outbox.retried}
      run={() => Promise.all(topics.map(retry))}
    >
      {t.outbox.retryHint}
    </ActionDialog>
  );
}

function Entry({ row }: { row: OutboxRow }) {
  const { t, format } = useI18n();
  const { id, topic, keys, error, failedAt } = row;
  return (
    <li>
      <div className="toolbar">
        <strong>{topic}</strong>
        {keys.length > 0 && (
          <span>
            {t.reported.key}: {keys.join(', ')}
          </span>
        )}
      </div>
      <div>{error}</div>
      <div className="toolbar">
        <span className="muted">
          {format.time(failedAt)} · {id}
        </span>
        <Retry rows={[row]} label={t.outbox.retry} />
        <ActionDialog
          needs={{ action: 'send', topic }}
          danger
          button={button}
          label={t.outbox.discard}
          submitLabel={t.outbox.discard}
          success={t.common.deleted}
          run={() => call('POST outbox/discard', { topic, ids: [id] })}
        >
          <Notice tone="warning" title={t.common.irreversible}>
            <p>
              {topic}: {keys[0] ?? id}
            </p>
            {t.outbox.discardHint}
          </Notice>
        </ActionDialog>
      </div>
    </li>
  );
}

export default function OutboxRows({ rows }: { rows: readonly OutboxRow[] }) {
  const { t } = useI18n();
  if (rows.length === 0) return <div className="empty">{t.outbox.empty}</div>;
  // A message that is held back may announce work that was rolled back, so it needs a decision of its own.
  const rejected = rows.filter(({ isDoubtful }) => isDoubtful !== true);
  const label = rejected.length === rows.length ? t.outbox.retryAll : t.outbox.retryRejected;
  return (
    <>
      <ul className="incidents scrolling" aria-label={t.outbox.title} tabIndex={0}>
        {rows.map((row) => (
          <Entry key={row.id} row={row} />
        ))}
      </ul>
      <div className="panel-footer">{rejected.length > 1 && <Retry rows={rejected} label={label} />}</div>
    </>
  );
}
