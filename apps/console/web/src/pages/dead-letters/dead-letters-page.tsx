import { useColumns } from '../../components/columns.js';
import type { Column } from '../../components/data-table.js';
import { Page } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { Count } from '../../components/partial-data.js';
import { SearchTable } from '../../components/search-table.js';
import type { DeadLetterGroup } from '../../api/contract.js';
import { useApi } from '../../api/queries.js';
import { useI18n } from '../../i18n/index.js';
import { href, useRoute } from '../../navigation/route.js';
import { GroupLetters } from './group-letters.js';
import { ResendJobs } from './resend-jobs.js';

function GroupList() {
  const { t } = useI18n();
  const { number, time } = useColumns();
  const query = useApi('GET dead-letter-groups', {});
  const columns: Column<DeadLetterGroup>[] = [
    { title: t.terms.group, value: (row) => row.group, render: ({ group }) => <a href={href('dead-letters', { group })}>{group}</a> },
    { ...number(t.letters.pending, (row: DeadLetterGroup) => row.pending), render: (row) => <Count value={row.pending} /> },
    { ...number(t.letters.stored, (row: DeadLetterGroup) => row.messages), render: (row) => <Count value={row.messages} /> },
    time(t.letters.newest, (row) => row.lastAt),
  ];
  return (
    <Page name="dead-letters">
      <ResendJobs />
      <Loaded query={query}>
        {({ groups }) => (
          <SearchTable
            label={t.pages.groups}
            rows={groups.toSorted((a, b) => b.pending - a.pending)}
            columns={columns}
            rowKey={(row) => row.group}
            empty={t.letters.empty}
          />
        )}
      </Loaded>
    </Page>
  );
}

export default function DeadLettersPage() {
  const { group } = useRoute().params;
  return group ? <GroupLetters key={group} group={group} /> : <GroupList />;
}
