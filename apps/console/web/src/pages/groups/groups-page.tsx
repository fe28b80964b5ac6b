import { useGroupsTable } from '../../components/groups-table.js';
import { Page } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { SearchTable } from '../../components/search-table.js';
import { useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { useRoute } from '../../navigation/route.js';
import { CreateGroup } from './group-dialogs.js';
import { GroupPage } from './group-page.js';

function GroupList() {
  const { t, format } = useI18n();
  const query = useApi('GET groups', {});
  const table = useGroupsTable(query.data?.groups ?? []);
  const actions = (
    <>
      {query.data && <span className="muted">{t.groups.asOf(format.time(query.data.at))}</span>}
      <CreateGroup />
    </>
  );
  return (
    <Page name="groups" actions={actions}>
      <Loaded query={query}>{() => <SearchTable {...table} rows={table.failingFirst} isInternal={(row) => row.system} />}</Loaded>
    </Page>
  );
}

export default function GroupsPage() {
  const { group } = useRoute().params;
  return group ? <GroupPage key={group} group={group} /> : <GroupList />;
}
