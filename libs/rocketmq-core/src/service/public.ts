// What `rocketmq-core/service` promises to programs. A helper that only our own layers share belongs in index.ts.
export { bool, int, oneLine, OperationFailed, text, type Setting, type SettingsOf, type SettingTable } from '../base/index.js';
export type { Logger, LogLevel } from '../runtime/index.js';
export { LOST_LINES_METRIC, type LogStream, programLogger } from './log-output.js';
export { withoutFlagValue } from './unknown-flag.js';
export { managementAsks, managementCertificate, managementProblem, managementSettings } from './management-settings.js';
export { runProgram, settingsOfFile, type CommandLine, type ProcessDoor } from './program.js';
export type { Service } from './service-run.js';
export { decodeText } from '../runtime/index.js';
export { reviewConfig } from './settings-review.js';
export { tlsInEffect } from './tls-in-effect.js';
export { grpcSettings, withGrpcEndpoint, type GrpcSettings } from './grpc-settings.js';
