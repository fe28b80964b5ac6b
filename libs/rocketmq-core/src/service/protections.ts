import { nearestName, type SettingTable } from '../base/index.js';
import { apacheSettings } from './apache-settings.js';

/** If a line for one of these were ignored, a server could admit more clients, or keep fewer copies of a message, than its operator has asked for. */
const PROTECTIONS: ReadonlySet<string> = new Set([
  ...['authenticationEnabled', 'authorizationEnabled', 'initAuthenticationUser', 'aclEnable'],
  ...['tls.server.mode', 'tls.server.need.client.auth', 'tls.server.trustCertPath', 'tls.client.trustCertPath', 'tls.config.file'],
  ...['tls.protocols', 'tls.ciphers', 'tls.enable', 'useTLS', 'haTlsEnable', 'haAllowedAddresses', 'managementHttps'],
  ...['brokerRole', 'enableControllerMode', 'inSyncReplicas', 'minInSyncReplicas', 'fileReservedTime', 'keepUnconsumedMessages'],
]);

/** A value that the operator has written, and that the server would ignore. */
export interface IgnoredValue {
  readonly name: string;
  readonly value: string;
}

/**
 * @param values the settings in effect
 * @param distanceMax as for `nearestName`
 * @returns the protection that the value asks for, unless it is in force anyway
 */
export function missedProtection(
  { name, value }: IgnoredValue,
  table: SettingTable,
  values: object,
  distanceMax?: number,
): string | undefined {
  // With the protections of the other server, because both servers often get the same file or variables.
  const meant = nearestName(name, [...Object.keys(table), ...apacheSettings.keys(), ...PROTECTIONS], distanceMax);
  if (meant === undefined || !PROTECTIONS.has(meant) || value.trim() === '') return undefined;
  const row = Object.hasOwn(table, meant) ? table[meant] : undefined;
  if (row === undefined) {
    const fallback = apacheSettings.get(meant)?.fallback;
    return fallback === undefined || fallback === value.trim().toLowerCase() ? undefined : meant;
  }
  return asksForChange(meant, row.parse(value.trim()), values) ? meant : undefined;
}

function asksForChange(key: string, wanted: unknown, values: object): boolean {
  // This name is short enough to resemble unrelated ones, as in brokerZone=eu-1.
  if (key === 'brokerRole' && wanted === undefined) return false;
  return wanted !== (Reflect.get(values, key) ?? UNSET[key]);
}

/** What the settings that may be empty do then. */
const UNSET: Readonly<Record<string, unknown>> = {
  authorizationEnabled: false,
  'tls.server.mode': 'permissive',
  'tls.enable': false,
  useTLS: false,
};

/** It quotes no value, which may be a password. */
export const misspeltRefusal = (written: string, meant: string, place = ''): string =>
  `${written} is unknown${place}: write ${meant}, or remove it to start without that setting`;
