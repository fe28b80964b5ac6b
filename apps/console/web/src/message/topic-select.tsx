import { Select } from 'antd';
import { useMemo, useState } from 'react';
import { polling, useApi } from '../api/queries.js';
import { useI18n } from '../i18n/index.js';
import { navigate, useRoute } from '../navigation/route.js';

/** Chooses the parameter `topic`. */
export function TopicSelect({ placeholder }: { placeholder: string }) {
  const { t } = useI18n();
  const { params, hrefWith } = useRoute();
  const [typed, setTyped] = useState('');
  const { data } = useApi('GET topics', {}, polling.slow);
  const listed = useMemo(
    () => data?.topics.toSorted((a, b) => Number(b.kind === 'normal') - Number(a.kind === 'normal')).map(({ topic }) => ({ value: topic })),
    [data],
  );
  // A user may have the permission to read a topic but not to list topics.
  const options = listed ?? (typed ? [{ value: typed }] : []);
  return (
    <Select<string>
      style={{ width: 280 }}
      aria-label={t.terms.topic}
      placeholder={placeholder}
      allowClear
      showSearch={{ onSearch: setTyped }}
      options={options}
      value={params.topic}
      onChange={(topic) => navigate(hrefWith({ topic }))}
    />
  );
}
