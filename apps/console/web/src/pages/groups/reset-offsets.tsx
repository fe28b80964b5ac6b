import { Form, Select } from 'antd';
import { ActionDialog } from '../../components/action-dialog.js';
import { queueName, useColumns } from '../../components/columns.js';
import { DataTable } from '../../components/data-table.js';
import { ChoiceField, TimeField } from '../../components/fields.js';
import { Panel } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { Notice } from '../../components/status.js';
import { call } from '../../api/call.js';
import type { GroupDetail, Input, ResetPreview } from '../../api/contract.js';
import { useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { parseTime } from '../../i18n/times.js';

interface ResetValues {
  readonly topic: string;
  readonly target: 'time' | 'first' | 'last';
  readonly time?: string;
  readonly brokerName?: string;
  readonly direction?: Input<'POST group/reset'>['direction'];
}

/** `undefined` while the form lacks the time. */
function inputOf(group: string, { topic, target, time, brokerName, direction }: ResetValues) {
  const to = target === 'time' ? parseTime(time) : target;
  return to === undefined ? undefined : { group, topic, to, brokerName, direction: target === 'time' ? direction : undefined };
}

function Preview({ queues, repeated, skipped, needsDirection, waitingRetries, expiredBefore }: ResetPreview) {
  const { t, format } = useI18n();
  const { queue, number } = useColumns();
  return (
    <>
      <Notice
        tone={skipped > 0 || expiredBefore !== undefined ? 'warning' : 'info'}
        title={needsDirection ? t.reset.needsDirection : t.reset.preview}
      >
        <p>{t.reset.repeated(format.number(repeated))}</p>
        <p>{t.reset.skipped(format.number(skipped))}</p>
        {waitingRetries !== 0 && <p>{t.reset.retries(waitingRetries === 'unknown' ? t.common.unknown : format.number(waitingRetries))}</p>}
        {expiredBefore !== undefined && <p>{t.reset.expired(format.time(expiredBefore))}</p>}
      </Notice>
      <Panel>
        <DataTable<ResetPreview['queues'][number]>
          label={t.reset.preview}
          rows={queues}
          rowKey={queueName}
          columns={[queue, number(t.reset.from, (row) => row.from), number(t.reset.to, (row) => row.to)]}
        />
      </Panel>
    </>
  );
}

function TimeAndPreview({ group }: { group: string }) {
  const { t } = useI18n();
  const values = Form.useWatch<ResetValues | undefined>([]);
  const input = values && inputOf(group, values);
  const query = useApi('GET group/reset', input);
  return (
    <>
      {values?.target === 'time' && (
        <>
          <TimeField name="time" label={t.terms.time} required />
          <ChoiceField name="direction" label={t.reset.direction} choices={t.reset.directions} required={query.data?.needsDirection} />
        </>
      )}
      {input && <Loaded query={query}>{(preview) => <Preview {...preview} />}</Loaded>}
    </>
  );
}

export function ResetOffsets({ group, queues }: GroupDetail) {
  const { t } = useI18n();
  const topics = [...new Set(queues.map((queue) => queue.topic))];
  const brokers = [...new Set(queues.map((queue) => queue.brokerName))];
  const topic = topics.find((name) => !name.startsWith('%RETRY%')) ?? topics[0];
  return (
    <ActionDialog<ResetValues>
      needs={{ action: 'resetOffsets', group }}
      label={t.reset.action}
      submitLabel={t.reset.action}
      success={t.reset.done}
      danger
      button={{ danger: false, disabled: topic === undefined }}
      initialValues={{ topic, target: 'time' }}
      run={(values) => call('POST group/reset', inputOf(group, values)!)}
    >
      <Form.Item name="topic" label={t.terms.topic}>
        <Select showSearch options={topics.map((value) => ({ value }))} />
      </Form.Item>
      {brokers.length > 1 && (
        <Form.Item name="brokerName" label={t.terms.broker}>
          <Select allowClear placeholder={t.reset.allBrokers} options={brokers.map((value) => ({ value }))} />
        </Form.Item>
      )}
      <ChoiceField name="target" label={t.reset.target} choices={t.reset.targets} />
      <TimeAndPreview group={group} />
    </ActionDialog>
  );
}
