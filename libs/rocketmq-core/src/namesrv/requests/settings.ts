import { parseSettings, printSettings, RequestRejected } from '../../base/index.js';
import {
  DeleteKvConfig,
  encodeKVTable,
  GetKvConfig,
  GetKvlistByNamespace,
  GetNamesrvConfig,
  need,
  PutKvConfig,
  ResponseCode,
  UpdateNamesrvConfig,
} from '../../protocol/index.js';
import { printPropertiesText, readPropertiesText } from '../../runtime/index.js';
import { namesrvSettings } from '../config.js';
import { serve, type Requests } from './serve.js';

const KV_ENTRIES_MAX = 100_000;
const KV_VALUE_LENGTH_MAX = 65_536;

/** KV settings, which tools keep in the name server, and the settings of the name server itself. */
export const settingRequests = {
  PutKvConfig: serve(PutKvConfig, 'default', async (request, { kv, saveKv }) => {
    const { header } = request;
    const [namespace, key, value] = [need(header, 'namespace'), need(header, 'key'), need(header, 'value')];
    if (value.length > KV_VALUE_LENGTH_MAX)
      throw new RequestRejected(
        ResponseCode.SYSTEM_ERROR,
        `the value of a KV setting must not be longer than ${KV_VALUE_LENGTH_MAX} characters`,
      );
    if (kv.size >= KV_ENTRIES_MAX && kv.get(namespace, key) === undefined)
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `the limit of ${KV_ENTRIES_MAX} KV settings has been reached`);
    if (kv.get(namespace, key) === value) request.subject = 'unchanged';
    kv.put(namespace, key, value);
    await saveKv(kv.content);
    return { code: ResponseCode.SUCCESS };
  }),

  GetKvConfig: serve(GetKvConfig, 'default', ({ header }, { kv }) => {
    const [namespace, key] = [need(header, 'namespace'), need(header, 'key')];
    const value = kv.get(namespace, key);
    if (value !== undefined) return { code: ResponseCode.SUCCESS, header: { value } };
    return { code: ResponseCode.QUERY_NOT_FOUND, remark: `No config item, Namespace: ${namespace} Key: ${key}` };
  }),

  DeleteKvConfig: serve(DeleteKvConfig, 'default', async (request, { kv, saveKv }) => {
    const { header } = request;
    if (kv.delete(need(header, 'namespace'), need(header, 'key'))) await saveKv(kv.content);
    else request.subject = 'unchanged';
    return { code: ResponseCode.SUCCESS };
  }),

  GetKvlistByNamespace: serve(GetKvlistByNamespace, 'default', ({ header }, { kv }) => {
    const namespace = need(header, 'namespace');
    const table = header.listsNamespaces === true ? new Map([...kv.content.keys()].map((name) => [name, ''])) : kv.all(namespace);
    if (table !== undefined) return { code: ResponseCode.SUCCESS, body: encodeKVTable({ table }) };
    return { code: ResponseCode.QUERY_NOT_FOUND, remark: `No config item, Namespace: ${namespace}` };
  }),

  GetNamesrvConfig: serve(GetNamesrvConfig, 'default', (_, { config }) => ({
    code: ResponseCode.SUCCESS,
    body: Buffer.from(printPropertiesText(new Map(printSettings(namesrvSettings, config)))),
  })),

  /**
   * Changes switches until the next start, all of the request or none. An allow-list: a request never sets a path, an address or a size.
   */
  UpdateNamesrvConfig: serve(
    UpdateNamesrvConfig,
    'default',
    (request, { config }) => {
      const wanted = readPropertiesText((request.body ?? Buffer.alloc(0)).toString('utf8'));
      for (const key of wanted.keys()) {
        if (!isChangeable(key)) throw new RequestRejected(ResponseCode.NO_PERMISSION, `${key.slice(0, 100)} cannot be changed at run time`);
      }
      const { values, problems } = parseSettings(namesrvSettings, wanted);
      if (problems[0] !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problems[0]);
      const changes = Object.fromEntries(Object.entries(values).filter(([key]) => wanted.has(key)));
      Object.assign(config, changes);
      request.subject = changes;
      return { code: ResponseCode.SUCCESS };
    },
    'Only settings that are marked as live can be changed, and changes last until the next restart',
  ),
} satisfies Requests<'config' | 'kv' | 'saveKv'>;

function isChangeable(key: string): boolean {
  return Object.hasOwn(namesrvSettings, key) && (namesrvSettings as Record<string, { changeable?: boolean }>)[key]?.changeable === true;
}
