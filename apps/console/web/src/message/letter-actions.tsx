import { useMutation } from '@tanstack/react-query';
import { App, Button, type ButtonProps, Checkbox, Form } from 'antd';
import { ActionDialog } from '../components/action-dialog.js';
import { ChoiceField } from '../components/fields.js';
import { Badge, Notice } from '../components/status.js';
import { ApiError, call, codeOf } from '../api/call.js';
import type { Input, LetterState, LetterStatus, MessagePlace, ResendJob } from '../api/contract.js';
import { polling, useApi } from '../api/queries.js';
import { useAllowed } from '../api/permissions.js';
import { useI18n } from '../i18n/index.js';

const tones = { pending: 'bad', resent: 'good', dismissed: 'neutral' } as const;
const jobPollMs = 200;

export function StateBadge({ state, stateAt }: LetterStatus) {
  const { t, format } = useI18n();
  return (
    <>
      <Badge tone={state && tones[state]}>{state ? t.letters.states[state] : t.common.unknown}</Badge>
      {stateAt !== undefined && <span className="muted">{format.time(stateAt)}</span>}
    </>
  );
}

/** `group`, unless that would be refused. */
export const useResendTarget = (group: string) => useApi('GET resend/target', { group }, polling.never).data?.to ?? 'group';

export function TargetField({ group }: { group: string }) {
  const { to, targets, orderly, allowAged } = useI18n().t.resend;
  const needsTopic = useResendTarget(group) === 'topic';
  const reachesTopic = Form.useWatch<string | undefined>('to') === 'topic';
  return (
    <>
      {needsTopic ? (
        <ChoiceField name="to" label={to} choices={{ topic: targets.topic }} hint={orderly} />
      ) : (
        <ChoiceField name="to" label={to} choices={targets} />
      )}
      {reachesTopic && (
        <Form.Item name="allowAged" valuePropName="checked">
          <Checkbox>{allowAged}</Checkbox>
        </Form.Item>
      )}
    </>
  );
}

/** Waits for the end of the job. */
async function resend(input: Input<'POST resend'>): Promise<ResendJob> {
  let job = await call('POST resend', input);
  while (job.state === 'running') {
    await new Promise((resolve) => setTimeout(resolve, jobPollMs));
    const current = (await call('GET resends', {})).jobs.find(({ id }) => id === job.id);
    if (current === undefined) throw new ApiError('not-found', `resend job ${job.id} was not found`);
    job = current;
  }
  if (job.failure) throw new ApiError(job.failure.code, job.failure.message);
  return job;
}

/** For a change that needs no confirmation. `run` returns the text to announce. */
function ActionButton({ run, ...button }: ButtonProps & { run: () => Promise<string | undefined> }) {
  const { t } = useI18n();
  const { message } = App.useApp();
  const action = useMutation({
    mutationFn: run,
    onSuccess: (text) => void (text !== undefined && message.success(text)),
    onError: (error) => void message.error(`${t.errors[codeOf(error)]}: ${t.translateCause(error.message) ?? error.message}`, 10),
  });
  // The second click of a double click may reach the row that has moved up.
  return <Button {...button} disabled={action.isPending} onClick={({ detail }) => detail < 2 && action.mutate()} />;
}

type Target = Pick<Input<'POST resend'>, 'to' | 'allowAged'>;

interface LetterActionsProps {
  readonly group: string;
  /** `topic` is the original one, or the dead-letter topic when that is unknown. */
  readonly letters: readonly (LetterStatus & { readonly place: MessagePlace; readonly topic: string })[];
  readonly button?: ButtonProps;
}

/** The actions that the states of the letters allow. A second resend, and one that reaches other groups, ask first. */
export function LetterActions({ group, letters, button }: LetterActionsProps) {
  const { t, format } = useI18n();
  const { message } = App.useApp();
  const to = useResendTarget(group);
  if (!useAllowed({ action: 'changeLetters', group })) return null;
  const placesIn = (state: LetterState, among = letters) =>
    among
      .filter((letter) => letter.state === state)
      .map(({ place: { brokerName, queueId, queueOffset } }) => ({ brokerName, queueId, queueOffset }));
  /** Another tab or operator may have changed the letters since they were listed. */
  const successOf = (changed: number, selected: number, text: (count: string) => string) => {
    if (changed >= selected) return text(format.number(changed));
    void message.warning(t.letters.stale(format.number(selected - changed), format.number(selected)), 10);
    return undefined;
  };
  const change = (action: 'dismiss' | 'restore', places: ReturnType<typeof placesIn>) => {
    const run = async () =>
      successOf((await call(`POST dead-letters/${action}`, { group, places })).changed, places.length, t.letters.changed[action]);
    return (
      places.length > 0 && (
        <ActionButton {...button} run={run}>
          {t.letters[action]}
        </ActionButton>
      )
    );
  };
  const routable = letters.filter(({ topic, place }) => topic !== place.topic);
  const isRepeat = placesIn('pending', routable).length === 0;
  const places = placesIn(isRepeat ? 'resent' : 'pending', routable);
  const resendTo = (values: Target) => resend({ ...values, group, places, from: isRepeat ? 'first' : 'progress' });
  const resendButton =
    isRepeat || to === 'topic' ? (
      <ActionDialog<Target, ResendJob>
        needs={{ action: 'changeLetters', group }}
        label={isRepeat ? t.resend.again : t.resend.one}
        submitLabel={t.resend.one}
        success={({ resent }) => successOf(resent, places.length, () => t.letters.states.resent)}
        button={button}
        initialValues={{ to }}
        run={resendTo}
      >
        {isRepeat && <Notice tone="warning" title={t.resend.againHint} />}
        <TargetField group={group} />
      </ActionDialog>
    ) : (
      <ActionButton
        type="primary"
        {...button}
        run={async () => successOf((await resend({ group, places })).resent, places.length, t.resend.resent)}
      >
        {t.resend.one}
      </ActionButton>
    );
  return (
    <>
      {places.length > 0 && resendButton}
      {change('dismiss', placesIn('pending'))}
      {change('restore', placesIn('dismissed'))}
    </>
  );
}
