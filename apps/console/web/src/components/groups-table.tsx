import type { GroupRow } from '../api/contract.js';
import { useI18n } from '../i18n/index.js';
import { useColumns } from './columns.js';
import type { Column } from './data-table.js';
import { useFailures } from './failures.js';
import { cardHeight, useIsNarrow } from './narrow.js';
import { Badge } from './status.js';

function Members({ members, lag, isMoving }: GroupRow & { isMoving: boolean }) {
  const { t } = useI18n();
  if (members === undefined) return '–';
  return members > 0 ? (
    <Badge tone={isMoving ? 'good' : 'neutral'}>{t.groups.online(members)}</Badge>
  ) : (
    <Badge tone={lag > 0 ? 'warning' : 'neutral'}>{t.groups.offline}</Badge>
  );
}

/** The properties of a table of groups, the greatest lag first. `failingFirst` has the same rows with the failing groups at the top. */
export function useGroupsTable(groups: readonly GroupRow[]) {
  const { t, format } = useI18n();
  const shared = useColumns();
  const failures = useFailures();
  const rows = groups.toSorted((a, b) => b.lag - a.lag);
  const { data } = failures.query;
  // A problem of the whole application, such as its database, concerns each of its groups.
  const hasProblem = ({ group }: GroupRow) => data?.reported?.some(({ reportingGroups }) => reportingGroups?.includes(group)) === true;
  const isMoving = (row: GroupRow) =>
    data !== undefined && !row.isStanding && !hasProblem(row) && !failures.byGroup.get(row.group)?.inConsumers?.isOrderly;
  const state = (row: GroupRow) => (
    <>
      <Members {...row} isMoving={isMoving(row)} />
      {hasProblem(row) && <Badge tone="bad">{t.reported.badge}</Badge>}
    </>
  );
  const dropped = (row: GroupRow) =>
    row.dropped?.map(({ topic, lag }) => (
      <Badge key={topic} tone="warning">
        {t.idle.dropped(topic, format.number(lag))}
      </Badge>
    ));
  const topics = (row: GroupRow) => (
    <>
      {dropped(row)} {row.topics.join(', ')}
    </>
  );
  const badges = (row: GroupRow) => (
    <>
      {state(row)}
      {dropped(row)}
    </>
  );
  const columns: Column<GroupRow>[] = [
    shared.group,
    shared.lag(groups),
    ...failures.columns,
    { title: t.groups.members, width: 190, value: (row) => row.members, render: state },
    { title: t.pages.topics, value: (row) => row.topics.join(', '), render: (row) => (row.dropped ? topics(row) : row.topics.join(', ')) },
  ];
  const isNarrow = useIsNarrow();
  const card: Column<GroupRow> = { ...shared.group, height: cardHeight, render: (row) => failures.card(row.group, row.lag, badges(row)) };
  return {
    label: t.pages.groups,
    rows,
    failingFirst: rows.toSorted((a, b) => Number(failures.byGroup.has(b.group)) - Number(failures.byGroup.has(a.group))),
    columns: isNarrow ? [card] : columns,
    rowKey: (row: GroupRow) => row.group,
    empty: t.groups.empty,
  };
}
