import { EyeOutlined, LogoutOutlined } from '@ant-design/icons';
import { useQueryClient } from '@tanstack/react-query';
import { App } from 'antd';
import { lazy, type ReactNode, Suspense, useEffect, useRef } from 'react';
import { Loaded, Loading } from '../components/loaded.js';
import { Notice } from '../components/status.js';
import { call, codeOf } from '../api/call.js';
import type { SessionInfo } from '../api/contract.js';
import { polling, resetSession, useApi } from '../api/queries.js';
import { SessionContext } from '../api/session.js';
import { useI18n } from '../i18n/index.js';
import { href, navigate, useRoute } from '../navigation/route.js';
import { ErrorBoundary } from './error-boundary.js';
import logo from './logo.svg';
import { pages } from './pages.js';

const LoginPage = lazy(() => import('../pages/login/login-page.js'));

function SessionStatus({ readOnly, username }: SessionInfo) {
  const { t } = useI18n();
  const { message } = App.useApp();
  const client = useQueryClient();
  const logOut = () =>
    call('DELETE session', {}).then(
      () => resetSession(client),
      (error: Error) => message.error(t.errors[codeOf(error)]),
    );
  return (
    <>
      {readOnly && (
        <p>
          <EyeOutlined aria-hidden />
          {t.shell.readOnly}
        </p>
      )}
      {username !== undefined && (
        <button type="button" onClick={() => void logOut()}>
          <LogoutOutlined aria-hidden />
          {t.shell.logOut(username)}
        </button>
      )}
    </>
  );
}

/** A plain input, because that of Ant Design is not part of the first download. */
function FindBox() {
  const { t } = useI18n();
  const client = useQueryClient();
  const find = (text: string) => {
    void client.invalidateQueries({ queryKey: ['GET messages/find', { idOrKey: text }] });
    void client.invalidateQueries({ queryKey: ['GET story', { idOrKey: text }] });
    navigate(href('messages', { find: text }));
  };
  return (
    <input
      className="find"
      enterKeyHint="search"
      aria-label={t.messages.find}
      placeholder={t.messages.find}
      onKeyDown={({ key, nativeEvent, currentTarget }) => key === 'Enter' && !nativeEvent.isComposing && find(currentTarget.value.trim())}
    />
  );
}

function CurrentPage({ session }: { session: SessionInfo }) {
  const { t } = useI18n();
  const { page } = useRoute();
  const View = session.loginRequired && session.username === undefined ? LoginPage : pages.find(({ name }) => name === page)?.View;
  return (
    <SessionContext value={session}>
      <ErrorBoundary key={page}>
        <Suspense fallback={<Loading />}>{View ? <View /> : <Notice tone="warning" title={t.shell.noSuchPage} />}</Suspense>
      </ErrorBoundary>
    </SessionContext>
  );
}

/** On a phone the tabs scroll sideways, and the current one moves to the middle. */
function Tabs({ onChoice }: { onChoice: () => void }) {
  const { t } = useI18n();
  const { page } = useRoute();
  const nav = useRef<HTMLElement>(null);
  useEffect(() => {
    // `scrollIntoView` would also scroll the page, and move the point at which the Tab key starts.
    const tab = nav.current?.querySelector('[aria-current]')?.getBoundingClientRect();
    if (tab) nav.current?.scrollBy({ left: tab.left + tab.width / 2 - innerWidth / 2 });
  }, [page, t]);
  return (
    <nav ref={nav}>
      {pages.map(({ name, Icon }) => (
        <a key={name} href={href(name)} aria-current={name === page ? 'page' : undefined} onClick={onChoice}>
          <Icon aria-hidden />
          {t.pages[name]}
        </a>
      ))}
    </nav>
  );
}

/** All tabs share the session's cookie, so a login or a logout in one of them changes the user of the others. */
function useSessionOfOtherTabs(session: SessionInfo | undefined): void {
  const client = useQueryClient();
  const user = session?.loginRequired ? (session.username ?? '') : undefined;
  useEffect(() => {
    if (user === undefined) return undefined;
    const tabs = new BroadcastChannel(`session ${location.pathname}`);
    tabs.onmessage = ({ data }) => data !== user && void resetSession(client);
    tabs.postMessage(user);
    return () => tabs.close();
  }, [client, user]);
}

export function Shell({ preferences }: { preferences: ReactNode }) {
  const { t } = useI18n();
  const session = useApi('GET session', {}, polling.never);
  useSessionOfOtherTabs(session.data);
  const main = useRef<HTMLElement>(null);
  const focusMain = () => main.current?.focus();
  return (
    <div className="shell">
      <header className="sidebar">
        <button type="button" className="skip" onClick={focusMain}>
          {t.shell.skip}
        </button>
        <div className="brand">
          <img src={logo} alt="" width={28} height={28} />
          RocketMQ
        </div>
        <FindBox />
        <Tabs onChoice={focusMain} />
        <div className="sidebar-footer">
          {session.data && <SessionStatus {...session.data} />}
          {preferences}
        </div>
      </header>
      <main ref={main} tabIndex={-1} className="stack">
        <Loaded query={session}>{(data) => <CurrentPage key={data.username} session={data} />}</Loaded>
      </main>
    </div>
  );
}
