import { SearchOutlined } from '@ant-design/icons';
import { Checkbox, Input } from 'antd';
import type { ComponentProps } from 'react';
import { useI18n } from '../i18n/index.js';
import { useRoute } from '../navigation/route.js';
import { DataTable } from './data-table.js';
import { Panel } from './layout.js';

type SearchTableProps<Row> = ComponentProps<typeof DataTable<Row>> & {
  /** Such rows are hidden until the viewer asks for them. */
  readonly isInternal?: (row: Row) => boolean;
};

/** A table with a search in the keys of its rows. */
export function SearchTable<Row>({ isInternal, ...table }: SearchTableProps<Row>) {
  const { t, format } = useI18n();
  const {
    params: { search = '', internal },
    update,
  } = useRoute();
  const wanted = search.trim().toLowerCase();
  const listed = isInternal && !internal ? table.rows.filter((row) => !isInternal(row)) : table.rows;
  const found = listed.filter((row) => table.rowKey(row).toLowerCase().includes(wanted));
  return (
    <Panel>
      <div className="panel-header">
        <div className="toolbar">
          <Input
            type="search"
            style={{ width: 280 }}
            prefix={<SearchOutlined aria-hidden />}
            aria-label={t.common.search}
            placeholder={t.common.search}
            value={search}
            onChange={({ target }) => update({ search: target.value })}
          />
          {isInternal && (
            <Checkbox checked={Boolean(internal)} onChange={({ target }) => update({ internal: target.checked || undefined })}>
              {t.common.showInternal}
            </Checkbox>
          )}
        </div>
        <span className="muted" role="status">
          {t.common.countOf(format.number(found.length), format.number(listed.length))}
        </span>
      </div>
      <DataTable key={wanted} {...table} rows={found} empty={wanted ? t.common.noMatch : table.empty} />
    </Panel>
  );
}
