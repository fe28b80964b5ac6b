import { defaultLimits } from '../remoting/index.js';

type Values = Readonly<Record<string, unknown>>;
/** @returns why the value of a setting is not kept; undefined when it is */
type Rule = (value: number, values: Values, isGiven: (key: string) => boolean) => string | undefined;

/** An ASYNC_MASTER is also the role of a single broker, and Apache's files combine it with these keys, so it must still start. */
const copiesRule: Rule = (copies, { enableControllerMode, brokerRole }) =>
  enableControllerMode !== true && brokerRole === 'ASYNC_MASTER' && copies > 1
    ? 'an ASYNC_MASTER does not wait for slaves. Set brokerRole=SYNC_MASTER'
    : undefined;

const rules: Readonly<Record<string, Rule>> = {
  inSyncReplicas: copiesRule,
  minInSyncReplicas: copiesRule,
  diskSpaceCleanForciblyRatio: (percent, _, isGiven) =>
    percent < 100 && !isGiven('cleanFileForciblyEnable')
      ? 'unexpired files are deleted only with cleanFileForciblyEnable=true, which is not the default in this broker'
      : undefined,
  maxMessageSize: (size) => (size > defaultLimits.frameSizeMax ? `a request is limited to ${defaultLimits.frameSizeMax} bytes` : undefined),
};

/** One sentence for each given setting whose promise another setting or a fixed limit takes back. */
export function overruledSettings(given: ReadonlyMap<string, { readonly place: string }>, values: Values): string[] {
  return Object.entries(rules).flatMap(([key, rule]) => {
    const [value, place] = [values[key], given.get(key)?.place];
    if (place === undefined || typeof value !== 'number') return [];
    const reason = rule(value, values, (other) => given.has(other));
    return reason === undefined ? [] : [`${key}=${value}${place} does not take effect: ${reason}`];
  });
}
