import { useQuery, useQueryClient } from '@tanstack/react-query';
import { Checkbox, Form } from 'antd';
import { useId } from 'react';
import { ActionDialog } from '../../components/action-dialog.js';
import { ChoiceField, IntegerField } from '../../components/fields.js';
import { Loaded } from '../../components/loaded.js';
import { Notice } from '../../components/status.js';
import { call } from '../../api/call.js';
import type { Input, Output } from '../../api/contract.js';
import { useI18n } from '../../i18n/index.js';
import { TargetField, useResendTarget } from '../../message/letter-actions.js';
import { type Filter, isFiltered } from '../../message/message-filter.js';

function Conditions({ filter }: { filter: Filter }) {
  const { t, format } = useI18n();
  const names = (Object.keys(filter) as (keyof Filter)[]).filter((name) => filter[name]);
  return (
    <Notice tone="info" title={t.resend.onlyMatching}>
      {names.map((name) => (
        <code key={name}>
          {t.filter[name]}: {name === 'begin' || name === 'end' ? format.time(Number(filter[name])) : filter[name]}
        </code>
      ))}
    </Notice>
  );
}

export function ResendDialog({ group, filter }: { group: string; filter: Filter }) {
  const to = useResendTarget(group);
  const { t } = useI18n();
  return (
    <ActionDialog<Input<'POST resend'>>
      needs={{ action: 'changeLetters', group }}
      label={isFiltered(filter) ? t.resend.matching : t.resend.all}
      button={{ type: 'primary' }}
      title={t.resend.title(group)}
      submitLabel={t.resend.start}
      success={t.resend.started}
      initialValues={{ to, from: 'progress', ratePerSecond: 100 }}
      run={(values) => call('POST resend', { ...values, ...filter, group, ignoreCase: true })}
    >
      {isFiltered(filter) && <Conditions filter={filter} />}
      <ChoiceField name="from" label={t.resend.from} choices={t.resend.sources} />
      <TargetField group={group} />
      <div className="fields">
        <IntegerField name="ratePerSecond" label={t.resend.rate} />
        <IntegerField name="limit" label={t.resend.limit} />
      </div>
      <Form.Item name="dryRun" valuePropName="checked" noStyle>
        <Checkbox>{t.resend.dryRun}</Checkbox>
      </Form.Item>
    </ActionDialog>
  );
}

type Counted = Pick<Output<'GET dead-letters/pending'>, 'count' | 'ends'>;

/** Counts once, so that the number does not change under the viewer's hand. It is the value of its field. */
function CountField({ input, onChange }: { input: Input<'GET dead-letters/pending'>; onChange?: (counted: Counted) => void }) {
  const { t, format } = useI18n();
  const client = useQueryClient();
  const query = useQuery({
    queryKey: ['GET dead-letters/pending', useId()],
    queryFn: async ({ signal }) => {
      const counted = await call('GET dead-letters/pending', input, signal);
      onChange?.({ count: counted.count, ends: counted.ends });
      // The list behind the dialog may lack the newest of the counted letters.
      void client.invalidateQueries({ queryKey: ['GET dead-letters'] });
      return counted;
    },
    staleTime: 'static',
    gcTime: 0,
  });
  return (
    <Loaded query={query}>
      {({ count }) => (
        <Notice tone="warning" title={t.letters.toDismiss(format.number(count))}>
          {t.letters.laterStay}
        </Notice>
      )}
    </Loaded>
  );
}

export function DismissDialog({ group, filter }: { group: string; filter: Filter }) {
  const { t, format } = useI18n();
  const input = { ...filter, group, ignoreCase: true };
  return (
    <ActionDialog<{ counted: Counted }, Output<'POST dead-letters/dismiss'>>
      needs={{ action: 'changeLetters', group }}
      label={isFiltered(filter) ? t.letters.dismissMatching : t.letters.dismissAll}
      submitLabel={t.letters.dismiss}
      success={({ changed }) => t.letters.changed.dismiss(format.number(changed))}
      isReady={({ counted }) => counted !== undefined}
      run={({ counted }) => call('POST dead-letters/dismiss', { ...input, counted })}
    >
      {isFiltered(filter) && <Conditions filter={filter} />}
      <Form.Item name="counted" noStyle>
        <CountField input={input} />
      </Form.Item>
      {t.letters.dismissHint}
    </ActionDialog>
  );
}
