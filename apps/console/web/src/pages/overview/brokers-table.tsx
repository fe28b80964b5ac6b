import { useColumns } from '../../components/columns.js';
import { type Column, DataTable } from '../../components/data-table.js';
import { Badge, Meter } from '../../components/status.js';
import type { BrokerRow } from '../../api/contract.js';
import { useI18n } from '../../i18n/index.js';
import { href } from '../../navigation/route.js';

/** By default a broker deletes expired files at once above 75 %, and unexpired ones above 85 %. */
function DiskUse({ ratio }: { ratio: number | undefined }) {
  const { format } = useI18n();
  if (ratio === undefined) return '–';
  return (
    <Meter ratio={ratio} tone={ratio > 0.85 ? 'bad' : ratio > 0.75 ? 'warning' : 'good'}>
      {format.percent(ratio)}
    </Meter>
  );
}

/** A broker that refuses a user has answered. */
export const isUp = ({ failure }: BrokerRow) => failure === undefined || failure.code === 'no-permission';

function State(broker: BrokerRow) {
  const { t } = useI18n();
  const { refusal, storeProblem } = broker.figures ?? {};
  const problem = refusal ?? storeProblem;
  if (problem !== undefined)
    return (
      <span title={problem}>
        <Badge tone="bad">{refusal === undefined ? t.overview.suspect : t.overview.refusing}</Badge>
      </span>
    );
  if (isUp(broker)) return <Badge tone="good">{t.overview.up}</Badge>;
  return broker.failure?.code === 'broker-unreachable' ? <Badge tone="bad">{t.overview.down}</Badge> : <Badge>{t.common.unknown}</Badge>;
}

export function BrokersTable({ brokers }: { brokers: readonly BrokerRow[] }) {
  const { t, format } = useI18n();
  const { number } = useColumns();
  const columns: Column<BrokerRow>[] = [
    {
      title: t.terms.broker,
      value: (row) => `${row.cluster} / ${row.brokerName}`,
      render: (row) => <a href={href('overview', { broker: row.address })}>{row.brokerName}</a>,
    },
    { title: t.terms.state, width: 95, render: (row) => <State {...row} /> },
    {
      title: t.overview.disk,
      width: 125,
      value: (row) => row.figures?.diskRatio,
      render: (row) => <DiskUse ratio={row.figures?.diskRatio} />,
    },
    { title: t.overview.role, width: 85, value: (row) => t.overview[row.role] },
    { title: t.terms.address, value: (row) => row.address },
    { title: t.terms.version, width: 165, value: (row) => row.figures?.version },
    { title: t.overview.uptime, width: 80, render: ({ figures }) => format.duration(figures?.startedAt && Date.now() - figures.startedAt) },
    number(t.overview.inRate, (row) => row.figures?.inRate, 80),
    number(t.overview.outRate, (row) => row.figures?.outRate, 80),
  ];
  return <DataTable label={t.terms.brokers} rows={brokers} columns={columns} rowKey={(row) => `${row.brokerName} ${row.address}`} />;
}
