import { Checkbox, Form } from 'antd';
import type { PendingList } from '../api/contract.js';
import { polling, useApi } from '../api/queries.js';
import { useI18n } from '../i18n/index.js';
import { Loaded } from './loaded.js';
import { Notice } from './status.js';

const needsForce = ({ pending, uncounted }: PendingList) => pending.length > 0 || uncounted.length > 0;

function Lines({ lines, ...notice }: { tone: 'bad' | 'warning' | 'info'; title: string; lines: readonly string[] }) {
  return (
    lines.length > 0 && (
      <Notice {...notice}>
        {lines.map((line) => (
          <div key={line}>{line}</div>
        ))}
      </Notice>
    )
  );
}

function Counts(list: PendingList) {
  const { t, format } = useI18n();
  const { pending, uncounted, orphaned = [] } = list;
  const { kinds } = t.pending;
  const destroyed = pending.map((one) =>
    t.pending.line(one.kind === 'backlog' ? t.pending.backlog(one.group, one.topic) : kinds[one.kind], format.number(one.count)),
  );
  const surviving = orphaned.map(({ kind, group, count, isPartial }) =>
    t.pending.line(`${kinds[kind]} (${group})`, `${isPartial ? '≥ ' : ''}${format.number(count)}`),
  );
  return (
    <>
      {!needsForce(list) && orphaned.length === 0 && <p>{t.pending.none}</p>}
      <Lines tone="bad" title={t.pending.title} lines={destroyed} />
      <Lines tone="warning" title={t.pending.uncounted} lines={uncounted.map(({ kind }) => kinds[kind])} />
      <Lines tone="info" title={t.pending.orphaned} lines={surviving} />
    </>
  );
}

/** Counts what the deletion of a topic or a group would destroy, and only then offers to force it. */
export function PendingMessages(subject: { topic: string } | { group: string }) {
  const { t } = useI18n();
  const query = useApi('topic' in subject ? 'GET topic/pending' : 'GET group/pending', subject, polling.slow);
  return (
    <>
      <Loaded query={query}>{(list) => <Counts {...list} />}</Loaded>
      {query.isFetchedAfterMount && (query.isError || query.data === undefined || needsForce(query.data)) && (
        <Form.Item name="force" valuePropName="checked" preserve={false}>
          <Checkbox>{t.forceDeletion}</Checkbox>
        </Form.Item>
      )}
    </>
  );
}
