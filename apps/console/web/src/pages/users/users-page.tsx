import { type Column, DataTable } from '../../components/data-table.js';
import { Page, Panel } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { SearchTable } from '../../components/search-table.js';
import { Badge, Notice } from '../../components/status.js';
import type { UserList, UserRow } from '../../api/contract.js';
import { polling, useApi } from '../../api/queries.js';
import { useSession } from '../../api/session.js';
import { useI18n } from '../../i18n/index.js';
import { CreateUser, DeleteUser, EditUser, RemovePolicy, SetPolicy } from './user-dialogs.js';

function Policies({ users }: Pick<UserList, 'users'>) {
  const { t } = useI18n();
  const rows = users.flatMap(({ username, policies }) => policies.map((policy) => ({ ...policy, username })));
  const columns: Column<(typeof rows)[number]>[] = [
    { title: t.users.username, value: (row) => row.username },
    { title: t.users.resource, value: (row) => row.resource },
    { title: t.users.operations, value: (row) => row.actions.join(', ') },
    { title: t.users.sourceIps, value: (row) => row.sourceIps.join(', ') || '*' },
    {
      title: t.users.decision,
      width: 100,
      render: (row) =>
        row.decision === 'Allow' ? (
          <Badge tone="good">{t.users.decisions.Allow}</Badge>
        ) : (
          <Badge tone="bad">{t.users.decisions.Deny}</Badge>
        ),
    },
    { title: t.common.actions, width: 110, render: (row) => <RemovePolicy {...row} /> },
  ];
  return (
    <Panel title={t.users.policies}>
      <DataTable
        label={t.users.policies}
        rows={rows}
        columns={columns}
        rowKey={(row) => `${row.username} ${row.policyType} ${row.resource}`}
        empty={t.users.noPolicies}
      />
    </Panel>
  );
}

function Users({ enabled, users, problems }: UserList) {
  const { t } = useI18n();
  const { username } = useSession();
  const isNormalUser = users.some((user) => user.username === username && user.userType === 'Normal');
  if (problems.length > 0 && users.length === 0) return null;
  if (!enabled)
    return (
      <Notice tone="info" title={t.users.disabled}>
        {t.advice.accessControl}
      </Notice>
    );
  const columns: Column<UserRow>[] = [
    { title: t.users.username, value: (row) => row.username },
    { title: t.terms.type, value: (row) => t.users.types[row.userType] },
    {
      title: t.terms.state,
      render: ({ userStatus }) => <Badge tone={userStatus === 'enable' ? 'good' : 'neutral'}>{t.users.states[userStatus]}</Badge>,
    },
    {
      title: t.common.actions,
      width: 270,
      render: (row) => (
        <>
          <SetPolicy {...row} />
          {!(isNormalUser && row.userType === 'Super') && (
            <>
              <EditUser {...row} />
              <DeleteUser {...row} />
            </>
          )}
        </>
      ),
    },
  ];
  return (
    <>
      <SearchTable label={t.pages.users} rows={users} columns={columns} rowKey={(row) => row.username} />
      <Policies users={users} />
    </>
  );
}

export default function UsersPage() {
  const query = useApi('GET users', {}, polling.slow);
  return (
    <Page name="users" actions={query.data?.enabled && <CreateUser />}>
      <Loaded query={query}>{(list) => <Users {...list} />}</Loaded>
    </Page>
  );
}
