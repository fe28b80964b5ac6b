import { Radio, Select } from 'antd';
import { ActionDialog, rowButton } from '../../components/action-dialog.js';
import type { Column } from '../../components/data-table.js';
import { TextField } from '../../components/fields.js';
import { Page } from '../../components/layout.js';
import { Loaded } from '../../components/loaded.js';
import { NoBrokers } from '../../components/no-brokers.js';
import { SearchTable } from '../../components/search-table.js';
import { Notice } from '../../components/status.js';
import { call } from '../../api/call.js';
import type { Input } from '../../api/contract.js';
import { polling, useApi } from '../../api/queries.js';
import { useAllowed } from '../../api/permissions.js';
import { useI18n } from '../../i18n/index.js';
import { useRoute } from '../../navigation/route.js';

function EditSetting({ address, name, value }: Input<'PUT setting'>) {
  const { t } = useI18n();
  const save = async (values: { value?: string }) => {
    // An unchanged secret is its mask, which must not replace it.
    if (values.value !== value) await call('PUT setting', { address, name, value: values.value ?? '' });
  };
  return (
    <ActionDialog
      needs={{ action: 'changeSettings' }}
      label={t.common.edit}
      title={t.common.editName(name)}
      button={rowButton}
      initialValues={{ value }}
      run={save}
    >
      <TextField name="value" label={t.terms.value} hint={t.settings.replaces(value, address)} />
    </ActionDialog>
  );
}

function Values({ address, view }: { address: string; view: 'settings' | 'status' }) {
  const { t } = useI18n();
  const isAllowed = useAllowed({ action: 'changeSettings' });
  const query = useApi('GET settings', { address }, polling.slow);
  const columns: Column<readonly [string, string]>[] = [
    { title: t.terms.name, value: ([name]) => name },
    { title: t.terms.value, value: ([, value]) => value, render: ([, value]) => <code>{value}</code> },
  ];
  const changeable = query.data?.changeable;
  const offersChanges = view === 'settings' && isAllowed;
  if (offersChanges && changeable?.length !== 0) {
    columns.push({
      title: t.common.actions,
      width: 130,
      render: ([name, value]) =>
        (changeable?.includes(name) ?? true) ? (
          <EditSetting address={address} name={name} value={value} />
        ) : (
          <span className="muted">{t.settings.needsRestart}</span>
        ),
    });
  }
  return (
    <Loaded query={query}>
      {(data) => (
        <>
          {offersChanges && changeable?.length === 0 && (
            <Notice tone="info" title={t.settings.locked}>
              {t.advice.settings}
            </Notice>
          )}
          <SearchTable label={t.settings.views[view]} rows={data[view]} columns={columns} rowKey={([name]) => name} />
        </>
      )}
    </Loaded>
  );
}

export default function SettingsPage() {
  const { t } = useI18n();
  const { params, update } = useRoute();
  const query = useApi('GET overview', {}, polling.slow);
  const brokers = query.data?.brokers.map((broker) => ({ value: broker.address, label: `${broker.brokerName} · ${broker.address}` }));
  const address = params.broker ?? brokers?.[0]?.value;
  const view = params.view === 'status' ? 'status' : 'settings';
  const actions = address && (
    <>
      <Radio.Group
        optionType="button"
        value={view}
        options={Object.entries(t.settings.views).map(([value, label]) => ({ value, label }))}
        onChange={({ target }) => update({ view: target.value as string })}
      />
      <Select
        aria-label={t.terms.broker}
        style={{ width: 280 }}
        value={address}
        options={brokers}
        onChange={(broker) => update({ broker })}
      />
    </>
  );
  return (
    <Page name="settings" actions={actions}>
      <Loaded query={query}>{() => (address ? <Values key={address} address={address} view={view} /> : <NoBrokers />)}</Loaded>
    </Page>
  );
}
