import { Checkbox, Form, Select } from 'antd';
import { ActionDialog, DeleteDialog, rowButton } from '../../components/action-dialog.js';
import { ChoiceField, IntegerField, TextField, useInteger } from '../../components/fields.js';
import { Notice } from '../../components/status.js';
import { PendingMessages } from '../../components/pending-messages.js';
import { call } from '../../api/call.js';
import type { Input, TopicDetail, TopicOnBroker } from '../../api/contract.js';
import { sum } from '../../api/figures.js';
import { polling, useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { href, navigate } from '../../navigation/route.js';

/** The bits of `perm`, as Java: PermName. */
const permissions = { readWrite: 6, read: 4, write: 2, none: 0 } as const;
type Permission = keyof typeof permissions;
const permissionsByBits = ['none', 'write', 'read', 'readWrite'] as const;
export const permissionOf = (perm: number): Permission => permissionsByBits[(perm & permissions.readWrite) >> 1]!;

type TopicValues = Input<'POST topic'> & { permission: Permission };

function QueueFields({ current }: { current?: TopicOnBroker }) {
  const { t } = useI18n();
  const writeQueues = useInteger('writeQueueNums') ?? 1;
  const readQueues = useInteger('readQueueNums') ?? Infinity;
  const readByDefault = Math.max(writeQueues, current?.readQueueNums ?? 0, current?.writeQueueNums ?? 0);
  return (
    <>
      <div className="fields">
        <IntegerField name="writeQueueNums" label={t.topics.writeQueues} max={1024} required />
        <IntegerField name="readQueueNums" label={t.topics.readQueues} max={1024} placeholder={String(readByDefault)} />
      </div>
      {readQueues < writeQueues && <Notice tone="warning" title={t.topics.unreadQueues(readQueues, writeQueues)} />}
      <ChoiceField name="permission" label={t.topics.permission} choices={t.topics.permissions} />
    </>
  );
}

function BrokersField() {
  const { t } = useI18n();
  const names = new Set(useApi('GET overview', {}, polling.never).data?.brokers.map((broker) => broker.brokerName));
  return (
    <Form.Item name="brokerNames" label={t.terms.brokers} normalize={(chosen: string[]) => (chosen.length > 0 ? chosen : undefined)}>
      <Select mode="multiple" placeholder={t.topics.allBrokers} options={[...names].map((value) => ({ value }))} />
    </Form.Item>
  );
}

export function CreateTopic() {
  const { t } = useI18n();
  const create = async ({ permission, ...values }: TopicValues) => {
    await call('POST topic', { ...values, perm: permissions[permission] });
    navigate(href('topics', { topic: values.topic }));
  };
  return (
    <ActionDialog
      needs={{ action: 'saveTopic' }}
      label={t.topics.create}
      submitLabel={t.common.create}
      button={{ type: 'primary' }}
      initialValues={{ writeQueueNums: 8, permission: 'readWrite', messageType: 'NORMAL' }}
      run={create}
    >
      <TextField name="topic" label={t.terms.name} required />
      <QueueFields />
      <ChoiceField name="messageType" label={t.topics.messageType} choices={t.topics.messageTypes} />
      <BrokersField />
    </ActionDialog>
  );
}

function ShrinkWarning({ queues }: Pick<TopicDetail, 'queues'>) {
  const { t, format } = useI18n();
  const readQueues = useInteger('readQueueNums') ?? Infinity;
  const hidden = sum(queues, (queue) => (queue.queueId >= readQueues ? queue.maxOffset - queue.minOffset : 0));
  return hidden > 0 && <Notice tone="warning" title={t.topics.shrinkLoss(format.number(hidden))} />;
}

function MoveKeysField({ current }: { current: TopicOnBroker }) {
  const { t } = useI18n();
  const writeQueues = useInteger('writeQueueNums') ?? current.writeQueueNums;
  return (
    <Form.Item name="moveKeys" valuePropName="checked" extra={writeQueues === current.writeQueueNums ? undefined : t.topics.keysMove}>
      <Checkbox>{t.topics.moveKeys}</Checkbox>
    </Form.Item>
  );
}

/** Changes the topic on `broker`, or else on all its brokers. */
export function EditTopic({ detail, broker }: { detail: TopicDetail; broker?: TopicOnBroker }) {
  const { t } = useI18n();
  const current = broker ?? detail.brokers[0];
  if (!current) return null;
  const save = ({ permission, ...values }: TopicValues) =>
    call('PUT topic', { ...values, topic: detail.topic, perm: permissions[permission], brokerNames: broker && [broker.brokerName] });
  return (
    <ActionDialog
      needs={{ action: 'saveTopic', topic: detail.topic }}
      label={t.common.edit}
      title={`${t.common.editName(detail.topic)} · ${broker?.brokerName ?? t.topics.allBrokers}`}
      button={broker && rowButton}
      initialValues={{
        writeQueueNums: current.writeQueueNums,
        permission: permissionOf(current.perm),
      }}
      run={save}
    >
      <QueueFields current={current} />
      <MoveKeysField current={current} />
      <ShrinkWarning queues={detail.queues.filter((queue) => !broker || queue.brokerName === broker.brokerName)} />
    </ActionDialog>
  );
}

export function DeleteTopic({ topic, messages, groups, problems }: TopicDetail) {
  const { t, format } = useI18n();
  const remove = async ({ force }: { force?: boolean }) => {
    await call('DELETE topic', { topic, force });
    navigate(href('topics'));
  };
  const count = problems.length > 0 ? t.common.unknown : format.number(messages);
  return (
    <DeleteDialog
      needs={{ action: 'deleteTopic', topic }}
      name={topic}
      loss={t.topics.loss(count, groups.join(', ') || (problems.length > 0 ? t.common.unknown : t.common.none))}
      run={remove}
    >
      <PendingMessages topic={topic} />
    </DeleteDialog>
  );
}
