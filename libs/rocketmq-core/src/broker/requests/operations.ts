import { RequestRejected } from '../../base/index.js';
import {
  CHANGEABLE_SETTINGS,
  CleanExpiredConsumequeue,
  DeleteExpiredCommitlog,
  encodeBrokerStatsData,
  encodeKVTable,
  GetAllDelayOffset,
  GetBrokerConfig,
  GetBrokerRuntimeInfo,
  GetTimerCheckPoint,
  GetTimerMetrics,
  need,
  ResponseCode,
  UpdateBrokerConfig,
  ViewBrokerStatsData,
} from '../../protocol/index.js';
import { printPropertiesText, readPropertiesText, joinInSlices } from '../../runtime/index.js';
import { partly, serve, type Requests } from './serve.js';
import { anyBroker } from './served-by.js';

/** Figures and settings of the broker, its delay tables, and removal of expired files. */
export const operationRequests = {
  GetBrokerRuntimeInfo: serve(GetBrokerRuntimeInfo, 'admin', anyBroker, async (_, { runtimeInfo }) => ({
    code: ResponseCode.SUCCESS,
    body: encodeKVTable({ table: await runtimeInfo() }),
  })),

  /** All settings as Java properties. */
  GetBrokerConfig: serve(GetBrokerConfig, 'admin', anyBroker, (_, { live }) => ({
    code: ResponseCode.SUCCESS,
    header: { version: live.versionText },
    ext: new Map([[CHANGEABLE_SETTINGS, live.changeable().join()]]),
    body: Buffer.from(printPropertiesText(live.rows())),
  })),

  /**
   * Takes only settings that may change in a running broker, and only when that is allowed: any client that reaches the port may ask. The change
   * lasts until the next start; no file is written.
   */
  UpdateBrokerConfig: partly(
    'Requires `updateBrokerConfigEnable`. Only settings that are marked as live can be changed, and changes last until the next restart',
    serve(UpdateBrokerConfig, 'admin', anyBroker, (request, { live, config }) => {
      if (!config.updateBrokerConfigEnable) {
        return { code: ResponseCode.NO_PERMISSION, remark: 'settings cannot be changed at run time: updateBrokerConfigEnable=false' };
      }
      const wanted = new Map(readPropertiesText(request.body?.toString('utf8') ?? ''));
      const problem = live.change(wanted);
      if (problem !== undefined) return { code: ResponseCode.NO_PERMISSION, remark: problem };
      const settings = Object.fromEntries([...live.rows()].filter(([key]) => wanted.has(key)));
      request.subject = { settings };
      return { code: ResponseCode.SUCCESS };
    }),
  ),

  ViewBrokerStatsData: serve(ViewBrokerStatsData, 'admin', anyBroker, ({ header }, { stats }) => {
    const name = need(header, 'statsName');
    const key = need(header, 'statsKey');
    const found = stats.view(name, key);
    if (found === undefined) return { code: ResponseCode.SYSTEM_ERROR, remark: `The stats <${name}> <${key}> not exist` };
    const { minute: statsMinute, hour: statsHour, day: statsDay } = found;
    return { code: ResponseCode.SUCCESS, body: encodeBrokerStatsData({ statsMinute, statsHour, statsDay }) };
  }),

  /** As Java: DefaultMessageStore.cleanExpiredConsumerQueue, which also forgets at which offset a queue goes on when all of it has expired. */
  CleanExpiredConsumequeue: serve(CleanExpiredConsumequeue, 'admin', anyBroker, (_, { store }) => {
    store.cleanExpiredQueues();
    return { code: ResponseCode.SUCCESS };
  }),

  /** Answered before the files are gone. As Java: DefaultMessageStore.executeDeleteFilesManually. */
  DeleteExpiredCommitlog: serve(DeleteExpiredCommitlog, 'admin', anyBroker, (_, { store }) => {
    store.expireNow();
    return { code: ResponseCode.SUCCESS };
  }),

  /** The text of delayOffset.json. */
  GetAllDelayOffset: serve(GetAllDelayOffset, 'admin', anyBroker, (_, { delays }) => ({
    code: ResponseCode.SUCCESS,
    body: Buffer.from(delays.levelText()),
  })),

  /** The fields of timercheck. */
  GetTimerCheckPoint: serve(GetTimerCheckPoint, 'admin', anyBroker, (_, { delays }) => {
    const body = delays.timerCheckpoint();
    if (body === undefined) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'The checkpoint is null');
    return { code: ResponseCode.SUCCESS, body };
  }),

  /** The text of timermetrics. */
  GetTimerMetrics: serve(GetTimerMetrics, 'admin', anyBroker, async (_, { delays, clock }) => {
    if (delays.timerCheckpoint() === undefined) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'The timerMessageStore is null');
    return { code: ResponseCode.SUCCESS, body: await joinInSlices(clock, delays.timerCountText()) };
  }),
} satisfies Requests<'clock' | 'config' | 'delays' | 'live' | 'runtimeInfo' | 'stats' | 'store'>;
