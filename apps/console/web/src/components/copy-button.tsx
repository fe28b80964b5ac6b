import { App, Button } from 'antd';
import { useI18n } from '../i18n/index.js';

/** Browsers have a clipboard only for HTTPS and localhost. */
export function CopyButton({ text }: { text: string }) {
  const { t } = useI18n();
  const { message } = App.useApp();
  if (!isSecureContext) return null;
  const copy = () =>
    navigator.clipboard.writeText(text).then(
      () => message.success(t.common.copied),
      (error: Error) => message.error(error.message),
    );
  return (
    <Button size="small" onClick={() => void copy()}>
      {t.common.copy}
    </Button>
  );
}
