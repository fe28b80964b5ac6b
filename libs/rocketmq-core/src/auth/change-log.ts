import { isPromise, isRequestRejected } from '../base/index.js';
import { type Command, EXPORT_FIELD, RequestCode, ResponseCode } from '../protocol/index.js';
import type { Clock, Logger } from '../runtime/index.js';

/** The end of the remark for a change that is in effect, but could not be saved. */
export const UNSAVED_REMARK = 'the change will be lost when the broker stops';
/** The start of the remark for a change that is in effect, but that the slaves may lack. */
export const UNCONFIRMED_REMARK =
  'the master has made the change, but its slaves have not confirmed it: repeat the request, because a failover could undo the change';

/** What the log reads of a request. */
export interface LoggedRequest {
  readonly header: Readonly<Record<string, unknown>>;
  readonly ext: ReadonlyMap<string, string>;
  readonly peer: { readonly address: string };
  readonly user?: string | undefined;
  readonly subject?: Readonly<Record<string, unknown>> | 'unchanged' | undefined;
}

/** The text of a line, or a function for a command that is not always logged. */
type Text = string | ((request: LoggedRequest) => string | false);

const EXPORTED = 'metadata was exported';
const usersRead: Text = ({ ext, subject }) => (ext.has(EXPORT_FIELD) ? EXPORTED : subject !== undefined && 'passwords were read');

const TEXTS: ReadonlyMap<number, Text> = new Map<number, Text>([
  [RequestCode.UPDATE_AND_CREATE_TOPIC, 'a topic was created or changed'],
  [RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, 'topics were created or changed'],
  [RequestCode.DELETE_TOPIC_IN_BROKER, 'a topic was deleted'],
  [RequestCode.CLEAN_UNUSED_TOPIC, 'the queues of unused topics were removed'],
  [RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, 'a group was created or changed'],
  [RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, 'groups were created or changed'],
  [RequestCode.DELETE_SUBSCRIPTIONGROUP, 'a group was deleted'],
  [RequestCode.REMOVE_SUBSCRIPTION, 'a subscription was removed'],
  [RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN, ({ header }) => header.readable !== undefined && "a group's read permission was changed"],
  [RequestCode.SET_MESSAGE_REQUEST_MODE, 'a consume mode was changed'],
  // Consumers commit with the same request, for which the handler names no subject.
  [RequestCode.UPDATE_CONSUMER_OFFSET, ({ subject }) => subject !== undefined && 'a consumer offset was set'],
  [RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, 'consumer offsets were reset by an administrative request'],
  [RequestCode.CLONE_GROUP_OFFSET, 'consumer offsets were copied'],
  [RequestCode.AUTH_CREATE_USER, 'a user was created'],
  [RequestCode.AUTH_UPDATE_USER, 'a user was changed'],
  [RequestCode.AUTH_DELETE_USER, 'a user was deleted'],
  [RequestCode.AUTH_CREATE_ACL, 'policies were set'],
  [RequestCode.AUTH_UPDATE_ACL, 'policies were set'],
  [RequestCode.AUTH_DELETE_ACL, 'policies were deleted'],
  [RequestCode.AUTH_GET_USER, usersRead],
  [RequestCode.AUTH_LIST_USER, usersRead],
  [RequestCode.GET_ALL_TOPIC_CONFIG, ({ ext, header }) => ext.has(EXPORT_FIELD) && header.topicSeq === 0 && EXPORTED],
  [RequestCode.BEGIN_BACKUP, 'backup started'],
  [RequestCode.UPDATE_BROKER_CONFIG, 'settings were changed at run time'],
  [RequestCode.UPDATE_NAMESRV_CONFIG, 'settings were changed at run time'],
  [RequestCode.PUT_KV_CONFIG, 'a KV setting was changed'],
  [RequestCode.DELETE_KV_CONFIG, 'a KV setting was deleted'],
  [RequestCode.REGISTER_TOPIC_IN_NAMESRV, "a topic's route was added"],
  [RequestCode.DELETE_TOPIC_IN_NAMESRV, "a topic's route was deleted"],
  [RequestCode.WIPE_WRITE_PERM_OF_BROKER, 'write permission revoked'],
  [RequestCode.ADD_WRITE_PERM_OF_BROKER, 'write permission granted'],
  [RequestCode.CONTROLLER_ELECT_MASTER, ({ header }) => header.designateElect === true && 'a master was designated'],
  [RequestCode.CLEAN_BROKER_DATA, 'replicas were removed by an administrative request'],
]);

/** They need the permission to change, but are what servers tell each other, or continue a backup. */
const ROUTINE: ReadonlySet<string> = new Set([
  'REGISTER_BROKER',
  'UNREGISTER_BROKER',
  'BROKER_HEARTBEAT',
  'EXCHANGE_BROKER_HA_INFO',
  'NOTIFY_BROKER_ROLE_CHANGED',
  'CONTROLLER_ALTER_SYNC_STATE_SET',
  'CONTROLLER_APPLY_BROKER_ID',
  'CONTROLLER_REGISTER_BROKER',
  'CONTROLLER_PEER_MESSAGE',
  'READ_BACKUP',
  'END_BACKUP',
]);

/** The value of a KV setting may be a secret. The other fields only route the request. */
const OMITTED_FIELDS: ReadonlySet<string> = new Set(['value', 'defaultTopic', 'ns', 'nsd', 'bname', 'oway', 'lo']);

/** Tools record their progress in many steps forward. Each connection has this many lines for a queue in a period. */
const STEPS_MAX = 10;
const PERIOD_MS = 60_000;

/** The rule: a request is logged if it needs the permission to change something, so a new one is covered without a text of its own. */
function textOf({ code, name, accessRule }: Command): Text | undefined {
  const changes = accessRule?.actions.some((action) => action === 'Create' || action === 'Update' || action === 'Delete') === true;
  return TEXTS.get(code) ?? (changes && !ROUTINE.has(name) ? 'an administrative request was served' : undefined);
}

/** Logs who has changed what. The subject of a line is the header of the request, and what the handler has added to `request.subject`. */
export class ChangeLog {
  private readonly steps = new Map<string, number>();
  private periodEndMs = -Infinity;

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly logger: Logger,
  ) {}

  /** @returns the route itself if its command changes nothing, so that sends and pulls cost nothing more */
  watch<Q extends LoggedRequest, A, R extends { readonly command: Command }>(route: R & { readonly handler: (request: Q) => A }): R {
    const { command, handler } = route;
    const text = textOf(command);
    if (text === undefined) return route;
    const logged = (request: Q): A => {
      const note = (error?: string) => this.note(command, text, request, error);
      const answered = (reply: unknown) => {
        const { code, remark } = reply as { readonly code?: number; readonly remark?: string };
        if (code === ResponseCode.SUCCESS) note();
        else if (remark?.startsWith(UNCONFIRMED_REMARK) === true) note(remark);
      };
      const answer = handler(request);
      if (!isPromise(answer)) answered(answer);
      else
        answer.then(answered, (error: unknown) => isRequestRejected(error) && error.remark.endsWith(UNSAVED_REMARK) && note(error.remark));
      return answer;
    };
    return { ...route, handler: logged };
  }

  private note({ name }: Command, text: Text, request: LoggedRequest, error: string | undefined): void {
    const { header, subject, user = null, peer } = request;
    const message = typeof text === 'string' ? text : text(request);
    if (message === false || subject === 'unchanged') return;
    const step = Number(header.commitOffset) > Number(subject?.previousOffset) ? this.countStep(request) : 0;
    if (step > STEPS_MAX) return;
    const named = Object.fromEntries(Object.entries(header).filter(([field]) => !OMITTED_FIELDS.has(field)));
    const exported = request.ext.get(EXPORT_FIELD);
    const extras = { ...(exported && { exported }), ...(error && { error }), ...(step === STEPS_MAX && { omitsFurtherSteps: true }) };
    this.logger.log('info', message, { user, peer: peer.address, request: name, ...named, ...subject, ...extras });
  }

  private countStep({ peer, header }: LoggedRequest): number {
    const nowMs = this.clock.monotonic();
    if (nowMs >= this.periodEndMs) {
      this.steps.clear();
      this.periodEndMs = nowMs + PERIOD_MS;
    }
    const key = [peer.address, header.consumerGroup, header.topic, header.queueId].join(' ');
    const step = (this.steps.get(key) ?? 0) + 1;
    this.steps.set(key, step);
    return step;
  }
}
