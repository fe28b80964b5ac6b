import { Checkbox, Form } from 'antd';
import { ActionDialog, DeleteDialog } from '../../components/action-dialog.js';
import { IntegerField } from '../../components/fields.js';
import { Notice } from '../../components/status.js';
import { call } from '../../api/call.js';
import type { GroupDetail, ReportedProblem } from '../../api/contract.js';
import { useI18n } from '../../i18n/index.js';
import { href, navigate } from '../../navigation/route.js';

export function EditGroup({ group, settings }: GroupDetail) {
  const { t } = useI18n();
  if (!settings) return null;
  return (
    <ActionDialog
      needs={{ action: 'saveGroup', group }}
      label={t.common.edit}
      title={t.common.editName(group)}
      initialValues={settings}
      run={(values) => call('PUT group', { ...values, group })}
    >
      <IntegerField name="retryMaxTimes" label={t.groups.maxRetries} hint={t.groups.maxRetriesHint} min={0} max={1000} required />
      <Form.Item name="consumeEnable" valuePropName="checked">
        <Checkbox>{t.groups.consumeEnable}</Checkbox>
      </Form.Item>
    </ActionDialog>
  );
}

export function Unblock({ problem: { group, messageId, offsetMessageId, key } }: { problem: ReportedProblem }) {
  const { t } = useI18n();
  if (group === undefined || messageId === undefined || offsetMessageId === undefined) return null;
  return (
    <ActionDialog
      needs={{ action: 'unblock', group }}
      danger
      button={{ size: 'small' }}
      label={t.reported.unblock}
      submitLabel={t.reported.unblock}
      run={() => call('POST group/unblock', { group, messageId, offsetMessageId })}
      success={({ isPending }) => (isPending ? t.reported.unblockPending : t.reported.unblocked)}
    >
      <Notice tone="warning" title={key ?? messageId}>
        {t.reported.unblockHint}
      </Notice>
    </ActionDialog>
  );
}

export function DeleteGroup({ group, lag, members }: GroupDetail) {
  const { t, format } = useI18n();
  const remove = async ({ force }: { force?: boolean }) => {
    await call('DELETE group', { group, force });
    navigate(href('groups'));
  };
  return (
    <DeleteDialog
      needs={{ action: 'deleteGroup', group }}
      name={group}
      canForce
      loss={t.groups.loss(format.number(lag), members.length)}
      run={remove}
    />
  );
}
