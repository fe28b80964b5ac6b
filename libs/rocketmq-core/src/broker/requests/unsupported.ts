import * as protocol from '../../protocol/index.js';
import { serve, type Requests, type Row } from './serve.js';
import { anyBroker } from './served-by.js';

/** A missing feature (`… is`, `… are`), and the reason. */
interface MissingFeature {
  readonly feature: string;
  readonly reason: string;
}

const LITE: MissingFeature = {
  feature: 'lite topics are',
  reason: 'lite topics would need a second queue entry for each message and a very large number of small queues',
};
const ACTING_MASTER: MissingFeature = {
  feature: 'the slave-acting-master mode is',
  reason: 'use controller mode, which elects a new master',
};
const COLD_DATA: MissingFeature = { feature: 'cold data flow control is', reason: 'reads of old messages are never throttled' };
const ROCKSDB: MissingFeature = { feature: 'RocksDB is', reason: 'queues, metadata and timers are stored in plain files' };
const STATIC: MissingFeature = { feature: 'static topics are', reason: 'a queue always belongs to one broker' };
const LISTS: MissingFeature = { feature: 'batch deletion is', reason: 'delete topics and groups one at a time' };

function refuse(command: protocol.Command, { feature, reason }: MissingFeature): Row<unknown> {
  const remark = `${command.name}: ${feature} not supported by this broker`;
  const row = serve(command, 'admin', anyBroker, () => ({ code: protocol.ResponseCode.REQUEST_CODE_NOT_SUPPORTED, remark }));
  return (parts) => ({ ...row(parts), unsupported: `${feature.charAt(0).toUpperCase()}${feature.slice(1)} not supported: ${reason}` });
}

/** Requests that the broker refuses on purpose. */
export const unsupportedRequests = {
  UpdateAndCreateStaticTopic: refuse(protocol.UpdateAndCreateStaticTopic, STATIC),

  DeleteTopicInBrokerList: refuse(protocol.DeleteTopicInBrokerList, LISTS),
  DeleteSubscriptionGroupList: refuse(protocol.DeleteSubscriptionGroupList, LISTS),

  CheckRocksdbCqWriteProgress: refuse(protocol.CheckRocksdbCqWriteProgress, ROCKSDB),
  ExportRocksdbConfigToJson: refuse(protocol.ExportRocksdbConfigToJson, ROCKSDB),
  SwitchTimerEngine: refuse(protocol.SwitchTimerEngine, ROCKSDB),

  UpdateColdDataFlowCtrConfig: refuse(protocol.UpdateColdDataFlowCtrConfig, COLD_DATA),
  RemoveColdDataFlowCtrConfig: refuse(protocol.RemoveColdDataFlowCtrConfig, COLD_DATA),
  GetColdDataFlowCtrInfo: refuse(protocol.GetColdDataFlowCtrInfo, COLD_DATA),
  SetCommitlogReadMode: refuse(protocol.SetCommitlogReadMode, COLD_DATA),

  PopLiteMessage: refuse(protocol.PopLiteMessage, LITE),
  LiteSubscriptionCtl: refuse(protocol.LiteSubscriptionCtl, LITE),
  GetBrokerLiteInfo: refuse(protocol.GetBrokerLiteInfo, LITE),
  GetParentTopicInfo: refuse(protocol.GetParentTopicInfo, LITE),
  GetLiteTopicInfo: refuse(protocol.GetLiteTopicInfo, LITE),
  GetLiteClientInfo: refuse(protocol.GetLiteClientInfo, LITE),
  GetLiteGroupInfo: refuse(protocol.GetLiteGroupInfo, LITE),
  TriggerLiteDispatch: refuse(protocol.TriggerLiteDispatch, LITE),

  NotifyMinBrokerIdChange: refuse(protocol.NotifyMinBrokerIdChange, ACTING_MASTER),
  ResetMasterFlushOffset: refuse(protocol.ResetMasterFlushOffset, ACTING_MASTER),
} satisfies Requests<never>;
