import {
  decodeClusterInfo,
  decodeKVTable,
  GetBrokerClusterInfo,
  GetBrokerConfig,
  GetBrokerRuntimeInfo,
  MASTER_CLAIM,
  MASTER_ID,
  ResponseCode,
} from '../../protocol/index.js';
import type { CallOptions, RemotingClient } from '../../remoting/index.js';
import { readPropertiesText } from '../../runtime/index.js';

export interface Asker {
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly brokerName: string;
  readonly bootTimestamp: number;
}

export interface ListedMaster {
  readonly address: string;
  readonly cluster: string;
}

/** Asks one name server who has the name, and whether it judges claims itself. @throws OperationFailed if it does not respond */
export async function listingAt(
  nameServer: string,
  { client, brokerName }: Asker,
  limits: CallOptions,
): Promise<{ readonly master: ListedMaster | undefined; readonly judgesClaims: boolean }> {
  const options = { ...limits, ext: new Map([[MASTER_CLAIM, 'true']]) };
  const { code, body, ext } = await client.invoke(nameServer, GetBrokerClusterInfo, {}, options);
  const set = code === ResponseCode.SUCCESS ? decodeClusterInfo(body).brokerAddrTable.get(brokerName) : undefined;
  const address = set?.brokerAddrs.get(MASTER_ID);
  const master = set === undefined || address === undefined ? undefined : { address, cluster: set.cluster };
  return { master, judgesClaims: ext.has(MASTER_CLAIM) };
}

/** The address of a dead master may now lead to a slave, to a broker with another name, or to this very process. */
export async function isRival(address: string, asker: Asker, limits: CallOptions): Promise<boolean | 'unknown'> {
  const { client, brokerName, bootTimestamp } = asker;
  const config = await client.invoke(address, GetBrokerConfig, {}, limits);
  // With access control, Apache 4.x rejects an unauthenticated request with SYSTEM_ERROR.
  if (config.code !== ResponseCode.SUCCESS)
    return config.code === ResponseCode.NO_PERMISSION || config.code === ResponseCode.SYSTEM_ERROR ? 'unknown' : false;
  const settings = readPropertiesText(config.body?.toString() ?? '');
  if (settings.get('brokerName') !== brokerName || settings.get('brokerRole') === 'SLAVE') return false;
  const { code, body } = await client.invoke(address, GetBrokerRuntimeInfo, {}, limits);
  return code !== ResponseCode.SUCCESS || decodeKVTable(body).table.get('bootTimestamp') !== String(bootTimestamp);
}
