import { Button } from 'antd';
import { Count } from '../../components/partial-data.js';
import { queueName, useColumns } from '../../components/columns.js';
import { type Column, DataTable } from '../../components/data-table.js';
import { useFailures } from '../../components/failures.js';
import { Figures, Page, Panel } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { ReportedProblems } from '../../components/reported-problems.js';
import { Badge, Notice } from '../../components/status.js';
import { TimeChart } from '../../components/time-chart.js';
import type { FailingGroup, GroupDetail, GroupQueue } from '../../api/contract.js';
import { pointsOf } from '../../api/figures.js';
import { useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { messageKey } from '../../message/message-columns.js';
import { MessageDrawer } from '../../message/message-drawer.js';
import { RetriesPanel } from '../../message/waiting-panel.js';
import { href, useRoute } from '../../navigation/route.js';
import { DeleteGroup, EditGroup, Unblock } from './group-dialogs.js';
import { IdleSubscriptions } from './idle-subscriptions.js';
import { MaxRetries } from './max-retries.js';
import { ResetOffsets } from './reset-offsets.js';

/** Opens the first message that the group has not consumed. */
function ConsumerOffset({ consumerOffset, lag, ...queue }: GroupQueue) {
  const text = useI18n().format.number(consumerOffset);
  const { hrefWith } = useRoute();
  return lag > 0 ? <a href={hrefWith({ message: messageKey({ place: { ...queue, queueOffset: consumerOffset } }) })}>{text}</a> : text;
}

function ConsumedUpTo({ lastConsumedAt: at }: GroupQueue) {
  const { t, format } = useI18n();
  return at === undefined ? '–' : <span title={format.time(at)}>{t.groups.ago(format.duration(Date.now() - at))}</span>;
}

/** In a narrow column, a client id continues on a second line after its host and process. */
const ClientId = ({ text }: { text: string }) => (
  <span className="two-lines muted">{text.split('#').flatMap((part, at) => (at === 0 ? part : [<wbr key={part} />, `#${part}`]))}</span>
);

/** The widths add up to the space that a screen of 1280 pixels leaves. */
function Queues({ queues }: GroupDetail) {
  const { t } = useI18n();
  const { topic, queue, lag, number } = useColumns();
  const memberOf = (row: GroupQueue) => row.clientId ?? (row.isShared ? t.groups.allMembers : undefined);
  const columns: Column<GroupQueue>[] = [
    topic,
    { ...queue, width: 115 },
    { ...lag(queues), width: 145 },
    number(t.groups.inFlight, (row) => row.inFlight, 80),
    { ...number(t.groups.consumerOffset, (row: GroupQueue) => row.consumerOffset, 120), render: (row) => <ConsumerOffset {...row} /> },
    number(t.groups.brokerOffset, (row) => row.brokerOffset, 110),
    { title: t.groups.consumedUpTo, width: 125, value: (row) => row.lastConsumedAt, render: (row) => <ConsumedUpTo {...row} /> },
    { title: t.groups.member, value: memberOf, render: (row) => <ClientId text={memberOf(row) ?? '–'} /> },
  ];
  return (
    <Panel title={t.terms.queues}>
      <DataTable label={t.terms.queues} rows={queues} columns={columns} rowKey={(row) => `${row.topic} ${queueName(row)}`} />
    </Panel>
  );
}

/** One row for a topic on which the members agree, and one for each member where they do not. */
function Subscriptions({ subscriptions, members, contradictions }: GroupDetail) {
  const { t } = useI18n();
  const agreed = subscriptions
    .filter(({ topic }) => !contradictions.includes(topic))
    .map((row) => ({ ...row, member: t.groups.allMembers }));
  const disputed = contradictions.flatMap((topic) =>
    members.map((member) => ({
      topic,
      member: member.clientId,
      type: '–',
      expression: member.subscriptions ? t.groups.notSubscribed : t.common.unknown,
      ...member.subscriptions?.find((subscription) => subscription.topic === topic),
    })),
  );
  const columns: Column<(typeof agreed)[number]>[] = [
    useColumns().topic,
    { title: t.groups.filter, value: (row) => row.expression },
    { title: t.terms.type, width: 90, value: (row) => row.type },
    { title: t.groups.member, value: (row) => row.member },
    {
      title: t.terms.state,
      width: 140,
      render: ({ topic }) =>
        contradictions.includes(topic) ? (
          <Badge tone="bad">{t.groups.contradiction}</Badge>
        ) : (
          <Badge tone="good">{t.groups.consistent}</Badge>
        ),
    },
  ];
  return (
    <Panel title={t.groups.subscriptions}>
      <DataTable
        label={t.groups.subscriptions}
        rows={[...disputed, ...agreed]}
        columns={columns}
        rowKey={(row) => `${row.topic} ${row.member}`}
      />
    </Panel>
  );
}

/** At most one notice, and none for a failure that the reported problems already describe. */
function UncountedFailures({ inConsumers, lastFailure, retriedAt, reported = [] }: Partial<FailingGroup> & Pick<GroupDetail, 'reported'>) {
  const { t, format } = useI18n();
  const hint = inConsumers && (inConsumers.isOrderly ? t.failures.inOrder : t.failures.firstPause);
  if (lastFailure) {
    const { messageId, attempt, failedAt, reason } = lastFailure;
    if (reported.some((problem) => problem.messageId === messageId)) return null;
    return (
      <Notice tone="bad" title={t.failures.lastFailure(messageId, attempt, format.time(failedAt))}>
        <p>{reason ?? t.failures.onlyInLog}</p>
        {hint && <p className="muted">{hint}</p>}
      </Notice>
    );
  }
  if (reported.some(({ messageId }) => messageId !== undefined)) return null;
  if (inConsumers)
    return (
      <Notice tone="warning" title={t.failures.inConsumers(inConsumers.topics.join(', '))}>
        {hint}
      </Notice>
    );
  if (retriedAt === undefined) return null;
  return (
    <Notice tone="warning" title={t.failures.retriedAt(format.time(retriedAt))}>
      {t.failures.unreported}
    </Notice>
  );
}

function MemberCount({ members, messageModel }: GroupDetail) {
  const { t } = useI18n();
  return (
    <>
      <Count value={members.length} />
      {messageModel && (
        <small title={t.groups.model}>{messageModel === 'BROADCASTING' ? t.groups.broadcasting : t.groups.clustering}</small>
      )}
    </>
  );
}

function Detail(detail: GroupDetail) {
  const { t } = useI18n();
  const { client } = useColumns();
  const { group, members, contradictions, settings } = detail;
  const failures = useFailures();
  const history = useApi('GET group/lag', { group }).data;
  return (
    <>
      {contradictions.length > 0 && (
        <Notice tone="bad" title={t.groups.contradictions(contradictions.join(', '))}>
          {t.advice.contradictions}
        </Notice>
      )}
      {settings?.consumeEnable === false && <Notice tone="warning" title={t.groups.paused} />}
      <ReportedProblems problems={detail.reported} repair={(problem) => <Unblock problem={problem} />} />
      <UncountedFailures {...failures.byGroup.get(group)} reported={detail.reported} />
      <Figures
        entries={[
          [t.terms.lag, <Count value={detail.lag} />],
          [t.failures.retrying, failures.figure(group, 'retrying')],
          [t.pages['dead-letters'], failures.figure(group, 'deadLetters')],
          [t.groups.inFlight, <Count value={detail.inFlight} />],
          [t.groups.members, <MemberCount {...detail} />],
          [t.groups.maxRetries, <MaxRetries {...detail} />],
        ]}
      />
      {Boolean(failures.byGroup.get(group)?.retrying) && <RetriesPanel group={group} />}
      <Panel title={t.groups.lagChart}>
        <TimeChart label={t.groups.lagChart} color="orange" points={pointsOf(history, 'lag')} />
      </Panel>
      <Queues {...detail} />
      <Panel title={t.groups.members}>
        <DataTable label={t.groups.members} rows={members} columns={client} rowKey={(row) => row.clientId} empty={t.groups.noMembers} />
      </Panel>
      <Subscriptions {...detail} />
      <IdleSubscriptions group={group} />
    </>
  );
}

export function GroupPage({ group }: { group: string }) {
  const { t } = useI18n();
  const query = useApi('GET group', { group });
  const actions = query.data && (
    <>
      <Button href={href('dead-letters', { group })}>{t.pages['dead-letters']}</Button>
      <ResetOffsets {...query.data} />
      <EditGroup {...query.data} />
      <DeleteGroup {...query.data} />
    </>
  );
  return (
    <Page name="groups" subject={group} actions={actions}>
      <Loaded query={query}>{(detail) => <Detail {...detail} />}</Loaded>
      <MessageDrawer />
    </Page>
  );
}
