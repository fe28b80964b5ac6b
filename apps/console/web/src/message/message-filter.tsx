import { Button, Form } from 'antd';
import { useEffect } from 'react';
import { TextField, TimeField, toLocalTime } from '../components/fields.js';
import { Panel } from '../components/layout.js';
import { useI18n } from '../i18n/index.js';
import { parseTime } from '../i18n/times.js';
import { useRoute } from '../navigation/route.js';

export type Filter = Partial<Record<'key' | 'id' | 'tag' | 'text' | 'reason' | 'pattern' | 'begin' | 'end', string>>;

/** The conditions that messages and dead letters share. */
export function useFilter() {
  const { key, id, tag, text, begin, end } = useRoute().params;
  return { key, id, tag, text, begin, end };
}

export const isFiltered = (filter: Filter) => Object.values(filter).some(Boolean);

/** A search that ends at a whole second includes that second. */
const endOfSecond = (ms: number | undefined) => (ms && ms % 1000 === 0 ? ms + 999 : ms);

/** Edits `filter` in the route. `refresh` repeats a search whose conditions have not changed. */
export function MessageFilter({ filter, refresh }: { filter: Filter; refresh: () => void }) {
  const { t } = useI18n();
  const { update } = useRoute();
  const [form] = Form.useForm<Filter>();
  const { key, id, tag, text, reason, begin, end } = filter;
  useEffect(() => {
    form.setFieldsValue({ key, id, tag, text, reason, begin: toLocalTime(begin), end: toLocalTime(end) });
  }, [form, key, id, tag, text, reason, begin, end]);

  const search = (values: Filter) => {
    const before = location.hash;
    // A pasted value often has a space at one end. Only in the text of a body can that be intended.
    const names = { key: values.key?.trim(), id: values.id?.trim(), tag: values.tag?.trim(), reason: values.reason?.trim() };
    update({ ...values, ...names, begin: parseTime(values.begin), end: endOfSecond(parseTime(values.end, 'end')) });
    if (location.hash === before) refresh();
  };
  const clear = () => {
    form.resetFields();
    search({ ...form.getFieldsValue(), pattern: undefined });
  };
  return (
    <Panel>
      <Form form={form} name="filter" role="search" className="filter" layout="vertical" onFinish={search}>
        {(['reason', 'key', 'id', 'tag', 'text'] as const).map(
          (name) => name in filter && <TextField key={name} name={name} label={t.filter[name]} />,
        )}
        <TimeField name="begin" label={t.filter.begin} />
        <TimeField name="end" label={t.filter.end} edge="end" />
        <div className="toolbar">
          <Button type="primary" htmlType="submit">
            {t.common.search}
          </Button>
          <Button onClick={clear}>{t.common.clear}</Button>
        </div>
      </Form>
    </Panel>
  );
}
