import { Checkbox, Form } from 'antd';
import { ActionDialog, DeleteDialog, rowButton } from '../../components/action-dialog.js';
import { ChoiceField, PasswordField, splitList, TextField } from '../../components/fields.js';
import { call } from '../../api/call.js';
import type { Input, Policy, UserRow } from '../../api/contract.js';
import { useI18n } from '../../i18n/index.js';

export function CreateUser() {
  const { t } = useI18n();
  return (
    <ActionDialog<Input<'POST user'>>
      needs={{ action: 'changeUsers' }}
      label={t.users.create}
      submitLabel={t.common.create}
      button={{ type: 'primary' }}
      initialValues={{ userType: 'Normal' }}
      run={(values) => call('POST user', values)}
    >
      <TextField name="username" label={t.users.username} required />
      <PasswordField name="password" label={t.users.password} autoComplete="new-password" required />
      <ChoiceField name="userType" label={t.terms.type} choices={t.users.types} />
    </ActionDialog>
  );
}

export function EditUser({ username, userType, userStatus }: UserRow) {
  const { t } = useI18n();
  return (
    <ActionDialog
      needs={{ action: 'changeUsers' }}
      label={t.common.edit}
      title={t.common.editName(username)}
      button={rowButton}
      initialValues={{ userType, userStatus }}
      run={(values) => call('PUT user', { ...values, username })}
    >
      <PasswordField name="password" label={t.users.password} hint={t.users.keepPassword} autoComplete="new-password" />
      <ChoiceField name="userType" label={t.terms.type} choices={t.users.types} />
      <ChoiceField name="userStatus" label={t.terms.state} choices={t.users.states} />
      {userType === 'Super' && t.users.nameServers}
    </ActionDialog>
  );
}

export function DeleteUser({ username, userType, policies }: UserRow) {
  const { t } = useI18n();
  return (
    <DeleteDialog
      needs={{ action: 'changeUsers' }}
      name={username}
      loss={t.users.loss(policies.length) + (userType === 'Super' ? ` ${t.users.nameServers}` : '')}
      button={rowButton}
      run={() => call('DELETE user', { username })}
    />
  );
}

type PolicyValues = Pick<Input<'PUT policy'>, 'resource' | 'actions' | 'decision'> & { sourceIps?: string };
const actions: PolicyValues['actions'] = ['Pub', 'Sub', 'Get', 'List', 'Create', 'Update', 'Delete', 'All'];

/** Brokers read the type of a resource in any case, and `Any:*` as `*`. */
const resourceKey = (resource: string) => resource.trim().toLowerCase().replace(/^any:/, '');

export function SetPolicy({ username, policies }: UserRow) {
  const { t } = useI18n();
  const hasDenial = (resource: string) =>
    policies.some((one) => one.decision === 'Deny' && resourceKey(one.resource) === resourceKey(resource));
  const save = (values: PolicyValues) =>
    call('PUT policy', { ...values, username, sourceIps: splitList(values.sourceIps), keepDenials: hasDenial(values.resource) });
  return (
    <ActionDialog
      needs={{ action: 'changeUsers' }}
      label={t.users.setPolicy}
      title={`${t.users.setPolicy} · ${username}`}
      button={rowButton}
      initialValues={{ decision: 'Allow' }}
      run={save}
    >
      <TextField name="resource" label={t.users.resource} hint={t.users.resourceHint} required />
      <Form.Item name="actions" label={t.users.operations} rules={[{ required: true }]}>
        <Checkbox.Group options={actions} />
      </Form.Item>
      <ChoiceField name="decision" label={t.users.decision} choices={t.users.decisions} />
      <TextField name="sourceIps" label={t.users.sourceIps} hint={t.users.sourceIpsHint} />
    </ActionDialog>
  );
}

export function RemovePolicy({ username, resource, policyType }: Policy & { username: string }) {
  const { t } = useI18n();
  return (
    <ActionDialog
      needs={{ action: 'changeUsers' }}
      danger
      label={t.common.remove}
      submitLabel={t.common.remove}
      success={t.common.deleted}
      button={rowButton}
      run={() => call('DELETE policy', { username, resource, policyType })}
    >
      {t.users.policyLoss(username, resource)}
    </ActionDialog>
  );
}
