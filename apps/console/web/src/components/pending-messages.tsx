import { Checkbox, Form } from 'antd';
import type { PendingList } from '../api/contract.js';
import { polling, useApi } from '../api/queries.js';
import { useI18n } from '../i18n/index.js';
import { Loaded } from './loaded.js';
import { Notice } from './status.js';

function Counts({ pending }: PendingList) {
  const { t, format } = useI18n();
  if (pending.length === 0) return <p>{t.pending.none}</p>;
  const lines = pending.map(
    (one) => `${one.kind === 'backlog' ? t.pending.backlog(one.group, one.topic) : t.pending[one.kind]}${format.number(one.count)}`,
  );
  return (
    <Notice tone="bad" title={t.pending.title}>
      {lines.map((line) => (
        <div key={line}>{line}</div>
      ))}
    </Notice>
  );
}

/** Counts what the deletion of a topic or a group would destroy, and only then offers to force it. */
export function PendingMessages(subject: { topic: string } | { group: string }) {
  const { t } = useI18n();
  const query = useApi('topic' in subject ? 'GET topic/pending' : 'GET group/pending', subject, polling.slow);
  return (
    <>
      <Loaded query={query}>{(list) => <Counts {...list} />}</Loaded>
      {query.isFetchedAfterMount && (query.isError || query.data?.pending.length !== 0) && (
        <Form.Item name="force" valuePropName="checked" preserve={false}>
          <Checkbox>{t.forceDeletion}</Checkbox>
        </Form.Item>
      )}
    </>
  );
}
