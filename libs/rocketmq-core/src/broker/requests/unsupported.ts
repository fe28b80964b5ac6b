import * as protocol from '../../protocol/index.js';
import { serve, type Requests, type Row } from './serve.js';
import { anyBroker } from './served-by.js';

/** A missing feature (`… is`, `… are`), and the reason. */
interface MissingFeature {
  readonly feature: string;
  readonly reason: string;
}

const LITE: MissingFeature = { feature: 'lite topics are', reason: 'they need a second entry for each message and very many small queues' };
const ACTING_MASTER: MissingFeature = { feature: 'a slave that acts as master is', reason: 'controller mode elects a real one' };
const COLD_DATA: MissingFeature = { feature: 'control of cold data is', reason: 'reading old messages is not slowed down' };
const ROCKSDB: MissingFeature = { feature: 'RocksDB is', reason: 'queues, tables and timers are files' };
const STATIC: MissingFeature = { feature: 'static topics are', reason: 'a queue belongs to one broker' };
const LISTS: MissingFeature = { feature: 'deleting by list is', reason: '5.5.0 refuses it, too' };

function refuse(command: protocol.Command, { feature, reason }: MissingFeature): Row<unknown> {
  const remark = `${command.name}: ${feature} not supported by this broker`;
  const row = serve(command, 'admin', anyBroker, () => ({ code: protocol.ResponseCode.REQUEST_CODE_NOT_SUPPORTED, remark }));
  return (parts) => ({ ...row(parts), unsupported: `${feature} missing: ${reason}` });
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
