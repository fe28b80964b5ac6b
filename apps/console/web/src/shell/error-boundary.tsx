import { Button } from 'antd';
import { Component, type PropsWithChildren } from 'react';
import { ErrorNotice } from '../components/loaded.js';
import { useI18n } from '../i18n/index.js';

function ReloadButton() {
  return <Button onClick={() => location.reload()}>{useI18n().t.shell.reload}</Button>;
}

/** Keeps the navigation usable when a page fails, for example because an upgrade has replaced its script. */
export class ErrorBoundary extends Component<PropsWithChildren> {
  override state: { error?: Error } = {};

  static getDerivedStateFromError(error: Error) {
    return { error };
  }

  override render() {
    const { error } = this.state;
    return error ? (
      <ErrorNotice error={error}>
        <ReloadButton />
      </ErrorNotice>
    ) : (
      this.props.children
    );
  }
}
