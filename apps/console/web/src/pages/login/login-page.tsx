import { useMutation } from '@tanstack/react-query';
import { Button, Form, Input } from 'antd';
import { PasswordField } from '../../components/fields.js';
import { ErrorNotice } from '../../components/loaded.js';
import { call } from '../../api/call.js';
import { useI18n } from '../../i18n/index.js';

interface Credentials {
  username: string;
  password: string;
}

export default function LoginPage() {
  const { t } = useI18n();
  const login = useMutation({ mutationFn: (credentials: Credentials) => call('POST session', credentials), gcTime: 0 });
  return (
    <div className="panel login stack">
      <h1>{t.shell.logIn}</h1>
      <p className="muted">{t.shell.loginHint}</p>
      {login.error && <ErrorNotice error={login.error} />}
      <Form<Credentials> layout="vertical" requiredMark={false} onFinish={login.mutate}>
        <Form.Item name="username" label={t.users.username} rules={[{ required: true }]}>
          <Input autoFocus autoComplete="username" />
        </Form.Item>
        <PasswordField name="password" label={t.users.password} autoComplete="current-password" required />
        <Button block type="primary" htmlType="submit" loading={login.isPending}>
          {t.shell.logIn}
        </Button>
      </Form>
    </div>
  );
}
