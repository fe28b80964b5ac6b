import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { codeOf } from '../api/call.js';
import type { PartialResult } from '../api/contract.js';
import { useSession } from '../api/session.js';
import { useI18n } from '../i18n/index.js';
import { Cause } from './cause.js';
import { IsPartial, isPartial } from './partial-data.js';
import { Notice } from './status.js';

export function Loading() {
  return (
    <div className="empty loading" role="status">
      {useI18n().t.common.loading}
    </div>
  );
}

export function ErrorNotice({ error, children }: { error: Error; children?: ReactNode }) {
  const { t } = useI18n();
  const { nameServers } = useSession();
  const code = codeOf(error);
  return (
    <Notice tone="bad" title={t.errors[code]}>
      {code === 'namesrv-unreachable' && <p>{t.advice.nameServer(nameServers.join(', '))}</p>}
      {code === 'broker-unreachable' && <p>{t.advice.broker}</p>}
      {code === 'console-unreachable' && <p>{t.advice.console}</p>}
      {code !== 'login-failed' && (
        <Cause text={error.message}>
          <pre>{error.message}</pre>
        </Cause>
      )}
      {children}
    </Notice>
  );
}

const maxProblems = 5;

export function Problems({ problems = [] }: Partial<PartialResult>) {
  const { t } = useI18n();
  if (problems.length === 0) return null;
  const lines = [...new Set(problems.map(({ source, code, message }) => `${source}: ${t.errors[code]} (${message})`))];
  const isCalm = problems.every(({ code }) => code === 'no-permission' || code === 'assumed');
  const isRefusal = isCalm && problems.some(({ code }) => code === 'no-permission');
  return (
    <Notice
      tone={isCalm ? 'info' : 'warning'}
      title={isRefusal ? `${t.common.incomplete}: ${t.errors['no-permission']}` : t.common.incomplete}
    >
      <details open={!isCalm}>
        <summary>{t.common.details}</summary>
        <pre>{lines.slice(0, maxProblems).join('\n')}</pre>
        {lines.length > maxProblems && t.common.andMore(lines.length - maxProblems)}
      </details>
    </Notice>
  );
}

interface Query<Data> {
  readonly data: Data | undefined;
  readonly error: Error | null;
  readonly errorUpdateCount: number;
  readonly dataUpdatedAt: number;
  refetch(): unknown;
}

/** A query without data forgets its error during each new attempt, which would make the notice blink. */
function useSteadyError({ data, error, errorUpdateCount }: Query<unknown>): Error | null {
  const [lastError, setLastError] = useState(error);
  if (error && error !== lastError) setLastError(error);
  return data === undefined && errorUpdateCount > 0 ? lastError : error;
}

/** Renders the data of a query. When a refresh fails, the last data stays below the error. */
export function Loaded<Data extends object>({ query, children }: { query: Query<Data>; children: (data: Data) => ReactNode }) {
  const { t, format } = useI18n();
  const error = useSteadyError(query);
  const { data } = query;
  return (
    <>
      {error && (
        <ErrorNotice error={error}>
          {data && <p>{t.common.stale(format.time(query.dataUpdatedAt))}</p>}
          <Button size="small" onClick={() => query.refetch()}>
            {t.common.retry}
          </Button>
        </ErrorNotice>
      )}
      <Problems {...data} />
      {data ? <IsPartial value={isPartial(data)}>{children(data)}</IsPartial> : !error && <Loading />}
    </>
  );
}
