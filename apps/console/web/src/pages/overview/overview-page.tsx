import { useColumns } from '../../components/columns.js';
import { type Column, DataTable } from '../../components/data-table.js';
import { useFailures } from '../../components/failures.js';
import { useGroupsTable } from '../../components/groups-table.js';
import { Figures, Page, Panel } from '../../components/layout.js';
import { Loaded, Problems } from '../../components/loaded.js';
import { cardHeight, useIsNarrow } from '../../components/narrow.js';
import { NoBrokers } from '../../components/no-brokers.js';
import { RefusalNotice } from '../../components/refusal-notice.js';
import { ReportedProblems } from '../../components/reported-problems.js';
import { Notice } from '../../components/status.js';
import { TimeChart } from '../../components/time-chart.js';
import type { BrokerRow, FailingGroup, Overview } from '../../api/contract.js';
import { pointsOf, sum } from '../../api/figures.js';
import { useApi } from '../../api/queries.js';
import { useSession } from '../../api/session.js';
import { useI18n } from '../../i18n/index.js';
import { href, useRoute } from '../../navigation/route.js';
import { BrokersTable, isUp } from './brokers-table.js';
import { OutboxPanel } from './outbox-panel.js';

const listedGroups = 5;
const listedFailures = 10;

function useFailingColumns(): Column<FailingGroup>[] {
  const { t } = useI18n();
  const { group, number } = useColumns();
  const { card, errorOf, columns: counts } = useFailures();
  const lags = useApi('GET groups', {}).data?.groups;
  const lag = (row: FailingGroup) => lags?.find((other) => other.group === row.group)?.lag;
  return useIsNarrow()
    ? [{ ...group, height: cardHeight, render: (row) => card(row.group, lag(row)) }]
    : [{ ...group, width: 220 }, number(t.terms.lag, lag, 90), ...counts, { title: t.failures.lastError, value: errorOf }];
}

function ApplicationProblems() {
  return <ReportedProblems problems={useFailures().query.data?.reported} />;
}

function FailingGroups() {
  const { t } = useI18n();
  const { query, byGroup } = useFailures();
  const columns = useFailingColumns();
  const more = byGroup.size - listedFailures;
  return (
    <Panel title={t.failures.groups} actions={more > 0 && <a href={href('groups')}>{t.common.andMore(more)}</a>}>
      <Loaded query={query}>
        {({ groups }) => (
          <DataTable
            label={t.failures.groups}
            rows={groups.slice(0, listedFailures)}
            columns={columns}
            rowKey={(row) => row.group}
            empty={t.failures.none}
          />
        )}
      </Loaded>
    </Panel>
  );
}

function GreatestLags() {
  const { t } = useI18n();
  const query = useApi('GET groups', {});
  const table = useGroupsTable(query.data?.groups.filter((group) => !group.system) ?? []);
  // The lag of an abandoned group grows for as long as its topic is used, so such groups must not take all the rows.
  const live = table.rows.filter(({ members, lag }) => members !== 0 && lag > 0);
  live.sort((a, b) => Number(a.members === undefined) - Number(b.members === undefined));
  const listed = new Set([...table.rows.slice(0, listedGroups), ...live.slice(0, listedGroups)]);
  return (
    <Panel title={t.overview.greatestLag} actions={<a href={href('groups')}>{t.overview.allGroups}</a>}>
      <Loaded query={query}>{() => <DataTable {...table} rows={[...listed]} />}</Loaded>
    </Panel>
  );
}

function Rates({ address }: { address: string | undefined }) {
  const { t } = useI18n();
  const { data } = useApi('GET rates', { address });
  return (
    <>
      <Problems {...data} />
      <div className="columns">
        <Panel title={t.overview.inChart}>
          <TimeChart label={t.overview.inChart} color="blue" points={pointsOf(data, 'inRate')} />
        </Panel>
        <Panel title={t.overview.outChart}>
          <TimeChart label={t.overview.outChart} color="green" points={pointsOf(data, 'outRate')} />
        </Panel>
      </div>
    </>
  );
}

const total = (brokers: Overview['brokers'], name: 'inRate' | 'outRate' | 'inToday' | 'commitLogBytes') =>
  brokers.length > 0 ? sum(brokers, ({ figures }) => figures?.[name]) : undefined;

function Totals({ brokers }: Overview) {
  const { t, format } = useI18n();
  const running = brokers.filter((broker) => broker.figures);
  // A slave receives copies of messages that its master has counted.
  const masters = running.filter((broker) => broker.role === 'master');
  const refusingCount = brokers.filter(({ figures }) => figures?.refusal !== undefined).length;
  const up = (
    <>
      {brokers.filter(isUp).length} / {brokers.length}
      {refusingCount > 0 && <small>{t.overview.refusingCount(refusingCount)}</small>}
    </>
  );
  // A broker keeps this count in memory.
  const hasRestarted = masters.some(({ figures }) => (figures?.startedAt ?? 0) > new Date().setHours(0, 0, 0, 0));
  const inToday = (
    <>
      {format.number(total(masters, 'inToday'))}
      {hasRestarted && <small>{t.overview.sinceStart}</small>}
    </>
  );
  return (
    <Figures
      entries={[
        [t.overview.brokersUp, up],
        [t.overview.inRate, format.number(total(masters, 'inRate'))],
        [t.overview.outRate, format.number(total(running, 'outRate'))],
        [t.overview.inToday, inToday],
        [t.overview.stored, format.bytes(total(running, 'commitLogBytes'))],
      ]}
    />
  );
}

function BrokerNotice({ broker, brokers }: Overview & { broker: BrokerRow }) {
  const { t } = useI18n();
  const { brokerName, address, figures, failure } = broker;
  if (figures?.refusal !== undefined) return <RefusalNotice {...broker} />;
  if (failure === undefined || failure.code === 'no-permission') return null;
  const isUnreachable = failure.code === 'broker-unreachable';
  const master = brokers.find((other) => other.brokerName === brokerName && other.role === 'master' && isUp(other));
  return isUnreachable && master ? (
    <Notice tone="warning" title={t.overview.replicaDown(brokerName, address)}>
      {t.overview.masterUp(master.address)}
    </Notice>
  ) : (
    <Notice tone="bad" title={`${brokerName}: ${t.errors[failure.code]}`}>
      {isUnreachable && <p>{t.advice.broker}</p>}
      <pre>{failure.message}</pre>
    </Notice>
  );
}

function Cluster({ brokers, address }: Overview & { address: string | undefined }) {
  const { t } = useI18n();
  const isNarrow = useIsNarrow();
  if (brokers.length === 0) return <NoBrokers />;
  const shown = brokers.filter((broker) => address === undefined || broker.address === address);
  const refusing = shown.filter(({ failure }) => failure?.code === 'no-permission');
  const showsGroups = address === undefined && refusing.length < shown.length;
  return (
    <>
      {refusing.length > 0 && (
        <Notice tone="info" title={t.errors['no-permission']}>
          {t.advice.clusterPermission([...new Set(refusing.map(({ cluster }) => `Cluster:${cluster}`))].join(', '))}
        </Notice>
      )}
      {shown.map((broker) => (
        <BrokerNotice key={broker.address} broker={broker} brokers={brokers} />
      ))}
      {!isNarrow && <Totals brokers={shown} />}
      {showsGroups && <ApplicationProblems />}
      {address === undefined && <OutboxPanel />}
      {showsGroups && <FailingGroups />}
      {isNarrow && <Totals brokers={shown} />}
      {refusing.length < shown.length && <Rates address={address} />}
      <Panel title={t.terms.brokers}>
        <BrokersTable brokers={shown} />
      </Panel>
      {showsGroups && <GreatestLags />}
    </>
  );
}

export default function OverviewPage() {
  const { t } = useI18n();
  const { broker } = useRoute().params;
  const { nameServers } = useSession();
  const query = useApi('GET overview', {});
  const actions = broker ? (
    <a href={href('settings', { broker })}>{t.pages.settings}</a>
  ) : (
    <span className="muted">{t.overview.nameServers(nameServers.join(', '))}</span>
  );
  return (
    <Page name="overview" subject={broker} actions={actions}>
      <Loaded query={query}>{({ brokers }) => <Cluster brokers={brokers} address={broker} />}</Loaded>
    </Page>
  );
}
