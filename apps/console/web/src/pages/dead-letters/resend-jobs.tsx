import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { Button, Progress } from 'antd';
import { useEffect, useRef } from 'react';
import { Cause } from '../../components/cause.js';
import { Panel } from '../../components/layout.js';
import { GroupLink } from '../../components/links.js';
import { ErrorNotice } from '../../components/loaded.js';
import { Badge, Notice } from '../../components/status.js';
import { call } from '../../api/call.js';
import type { ResendJob } from '../../api/contract.js';
import { polling } from '../../api/queries.js';
import { useSession } from '../../api/session.js';
import { useI18n } from '../../i18n/index.js';

const tones = { running: 'info', done: 'good', stopped: 'warning', failed: 'bad' } as const;
const listedJobs = 1;
const isRunning = (job: ResendJob) => job.state === 'running';

function Job({ job }: { job: ResendJob }) {
  const { t, format } = useI18n();
  const { readOnly } = useSession();
  const stop = useMutation({ mutationFn: () => call('DELETE resend', { id: job.id }) });
  const percent = job.state === 'done' ? 100 : Math.floor((100 * job.seen) / Math.max(job.total, 1));
  return (
    <li>
      <div className="toolbar">
        <Badge tone={tones[job.state]}>{t.resend.states[job.state]}</Badge>
        <GroupLink group={job.group} />
        <span className="muted">{format.time(job.startedAt)}</span>
        <Progress
          aria-label={t.resend.progress}
          percent={percent}
          showInfo={false}
          strokeColor="var(--tone)"
          className={tones[job.state]}
        />
        <strong>{t.resend[job.dryRun ? 'wouldResend' : 'resent'](format.number(job.resent))}</strong>
        <span className="muted">{t.resend.read(format.number(job.seen), format.number(job.total))}</span>
        {isRunning(job) && !readOnly && (
          <Button size="small" danger loading={stop.isPending} onClick={() => stop.mutate()}>
            {t.resend.stop}
          </Button>
        )}
      </div>
      {job.unroutable > 0 && <Notice tone="warning" title={t.resend.unroutable(format.number(job.unroutable))} />}
      {job.dryRun && job.aged !== undefined && <Notice tone="warning" title={t.resend.aged(format.number(job.aged))} />}
      {job.failure && (
        <Notice tone="bad" title={t.errors[job.failure.code]}>
          <Cause text={job.failure.message}>{job.failure.message}</Cause>
        </Notice>
      )}
      {stop.error && <ErrorNotice error={stop.error} />}
    </li>
  );
}

/** A job changes the states of letters long after the request that has started it. */
function useRefreshAfter(jobs: readonly ResendJob[] | undefined): void {
  const client = useQueryClient();
  const ended = jobs?.flatMap((job) => (isRunning(job) ? [] : job.id)).join();
  const known = useRef(ended);
  useEffect(() => {
    if (known.current !== undefined && known.current !== ended) void client.invalidateQueries();
    known.current = ended;
  }, [client, ended]);
}

/** The running and the latest resend. They run in the server, so they outlive the page. */
export function ResendJobs({ group }: { group?: string }) {
  const { t } = useI18n();
  const { data } = useQuery({
    queryKey: ['GET resends'],
    queryFn: ({ signal }) => call('GET resends', {}, signal),
    refetchInterval: ({ state }) => (state.data?.jobs.some(isRunning) ? polling.progress : polling.slow),
  });
  useRefreshAfter(data?.jobs);
  const jobs = (data?.jobs ?? [])
    .filter((job) => group === undefined || job.group === group)
    .sort((a, b) => b.startedAt - a.startedAt)
    .filter((job, index) => index < listedJobs || isRunning(job));
  if (jobs.length === 0) return null;
  return (
    <Panel>
      <ul className="jobs" aria-label={t.resend.jobs}>
        {jobs.map((job) => (
          <Job key={job.id} job={job} />
        ))}
      </ul>
    </Panel>
  );
}
