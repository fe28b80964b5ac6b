export { assert, AssertionFailed, unreachable } from './assert.js';
export { ByteReader, ByteWriter, OutOfBytes } from './bytes.js';
export {
  bool,
  choice,
  defaultsOf,
  int,
  parseSettings,
  printSettings,
  text,
  unlessSet,
  withDefaults,
  clampedTo,
  type ParsedSettings,
  type Setting,
  type SettingTable,
  type SettingsOf,
} from './config-schema.js';
export type { NoInfer } from './no-infer.js';
export { crc32 } from './crc32.js';
export {
  codeOf,
  Corruption,
  isCorruption,
  isOperationFailed,
  isProtocolViolation,
  isRequestRejected,
  messageOf,
  OperationFailed,
  ProtocolViolation,
  RequestRejected,
  type OperationReason,
  withoutPasswords,
} from './errors.js';
export { HighChurnMap, HighChurnSet } from './high-churn.js';
export { INT32_MAX, readInt32, readInt64, SAFE_MAX, SAFE_MIN, saturate, writeInt32, writeInt64 } from './int64.js';
export { nearestName } from './nearest-name.js';
export { isPromise } from './promises.js';
export { KIB, MIB, PAGE_SIZE, sizeOf, smallFileSizes } from './sizes.js';
export { escapeCharacters, oneLine } from './one-line.js';
export { byteEqual, byteOutside, bytesBefore, Words } from './words.js';
export { young } from './young.js';
