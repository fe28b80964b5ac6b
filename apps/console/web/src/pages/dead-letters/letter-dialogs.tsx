import { Checkbox, Form } from 'antd';
import { ActionDialog } from '../../components/action-dialog.js';
import { ChoiceField, IntegerField } from '../../components/fields.js';
import { Notice } from '../../components/status.js';
import { call } from '../../api/call.js';
import type { Input } from '../../api/contract.js';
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

export function DismissDialog({ group, filter }: { group: string; filter: Filter }) {
  const { t } = useI18n();
  return (
    <ActionDialog
      needs={{ action: 'changeLetters', group }}
      label={isFiltered(filter) ? t.letters.dismissMatching : t.letters.dismissAll}
      submitLabel={t.letters.dismiss}
      success={t.letters.states.dismissed}
      run={() => call('POST dead-letters/dismiss', { ...filter, group, ignoreCase: true })}
    >
      {isFiltered(filter) && <Conditions filter={filter} />}
      {t.letters.dismissHint}
    </ActionDialog>
  );
}
