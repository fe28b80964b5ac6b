import { DataTable } from '../../components/data-table.js';
import { useGroupsTable } from '../../components/groups-table.js';
import { Figures, Page, Panel } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { NoBrokers } from '../../components/no-brokers.js';
import { Notice } from '../../components/status.js';
import { TimeChart } from '../../components/time-chart.js';
import type { Overview } from '../../api/contract.js';
import { pointsOf, sum } from '../../api/figures.js';
import { useApi } from '../../api/queries.js';
import { useSession } from '../../api/session.js';
import { useI18n } from '../../i18n/index.js';
import { href, useRoute } from '../../navigation/route.js';
import { BrokersTable } from './brokers-table.js';

const listedGroups = 5;

function GreatestLags() {
  const { t } = useI18n();
  const query = useApi('GET groups', {});
  const table = useGroupsTable(query.data?.groups.filter((group) => !group.system) ?? []);
  return (
    <Panel title={t.overview.greatestLag} actions={<a href={href('groups')}>{t.overview.allGroups}</a>}>
      <Loaded query={query}>{() => <DataTable {...table} rows={table.rows.slice(0, listedGroups)} />}</Loaded>
    </Panel>
  );
}

function Rates({ address }: { address: string | undefined }) {
  const { t } = useI18n();
  const { data } = useApi('GET rates', { address });
  return (
    <div className="columns">
      <Panel title={t.overview.inChart}>
        <TimeChart label={t.overview.inChart} color="blue" points={pointsOf(data, 'inRate')} />
      </Panel>
      <Panel title={t.overview.outChart}>
        <TimeChart label={t.overview.outChart} color="green" points={pointsOf(data, 'outRate')} />
      </Panel>
    </div>
  );
}

const total = (brokers: Overview['brokers'], name: 'inRate' | 'outRate' | 'inToday' | 'commitLogBytes') =>
  brokers.length > 0 ? sum(brokers, ({ figures }) => figures?.[name]) : undefined;

function Totals({ brokers }: Overview) {
  const { t, format } = useI18n();
  const running = brokers.filter((broker) => broker.figures);
  // A slave receives copies of messages that its master has counted.
  const masters = running.filter((broker) => broker.role === 'master');
  return (
    <Figures
      entries={[
        [t.overview.brokersUp, `${running.length} / ${brokers.length}`],
        [t.overview.inRate, format.number(total(masters, 'inRate'))],
        [t.overview.outRate, format.number(total(running, 'outRate'))],
        [t.overview.inToday, format.number(total(masters, 'inToday'))],
        [t.overview.stored, format.bytes(total(running, 'commitLogBytes'))],
      ]}
    />
  );
}

function Cluster({ brokers, address }: Overview & { address: string | undefined }) {
  const { t } = useI18n();
  if (brokers.length === 0) return <NoBrokers />;
  const shown = brokers.filter((broker) => address === undefined || broker.address === address);
  return (
    <>
      {shown.map(
        ({ brokerName, address, failure }) =>
          failure && (
            <Notice key={address} tone="bad" title={`${brokerName}: ${t.errors[failure.code]}`}>
              {failure.code === 'broker-unreachable' && <p>{t.advice.broker}</p>}
              <pre>{failure.message}</pre>
            </Notice>
          ),
      )}
      <Totals brokers={shown} />
      <Rates address={address} />
      <Panel title={t.terms.brokers}>
        <BrokersTable brokers={shown} />
      </Panel>
      {address === undefined && <GreatestLags />}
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
