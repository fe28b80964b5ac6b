import type { Failure, PartialResult } from './errors.js';

export interface SessionInfo {
  /** Whether viewers log in as users of the cluster. Until `username` is set, only the session routes work. */
  readonly loginRequired: boolean;
  readonly username?: string;
  readonly readOnly: boolean;
  readonly nameServers: readonly string[];
}

/** Samples of the last hour in columns, the oldest first. `null` marks a gap. */
export type Series<Column extends string> = { readonly at: readonly number[] } & Readonly<Record<Column, readonly (number | null)[]>>;

interface BrokerFigures {
  readonly version: string;
  readonly startedAt?: number;
  /** Used share of the commit log's disk, 0 to 1. */
  readonly diskRatio?: number;
  /** Why the store is suspect. */
  readonly storeProblem?: string;
  /** Why the broker accepts no messages, followed by the remedy. */
  readonly refusal?: string;
  readonly commitLogBytes?: number;
  readonly inRate: number;
  readonly outRate: number;
  readonly inToday: number;
  readonly outToday: number;
}

export interface BrokerRow {
  readonly cluster: string;
  readonly brokerName: string;
  readonly brokerId: number;
  readonly address: string;
  /** `replaced`: a master that has left, and whose set has another one. */
  readonly role: 'master' | 'slave' | 'replaced';
  /** Either `figures` or `failure` is set. A broker that has left the name servers stays listed for an hour, with a failure. */
  readonly figures?: BrokerFigures;
  readonly failure?: Failure;
}

export interface Overview {
  readonly brokers: readonly BrokerRow[];
}

export interface BrokerSettings {
  readonly settings: readonly (readonly [name: string, value: string])[];
  /** The settings that can be changed now. Missing when the broker does not say. */
  readonly changeable?: readonly string[];
  /** What `mqadmin brokerStatus` prints. */
  readonly status: readonly (readonly [name: string, value: string])[];
}

export interface Policy {
  readonly resource: string;
  readonly actions: readonly string[];
  readonly sourceIps: readonly string[];
  readonly decision: string;
  readonly policyType: 'Custom' | 'Default';
}

export interface UserRow {
  readonly username: string;
  readonly userType: 'Super' | 'Normal';
  readonly userStatus: 'enable' | 'disable';
  readonly policies: readonly Policy[];
}

export interface UserList extends PartialResult {
  /** False when the brokers have no access control. */
  readonly enabled: boolean;
  readonly users: readonly UserRow[];
}

/** A kind of change that policies may forbid. */
export type Action =
  | 'changeSettings'
  | 'changeUsers'
  | 'saveTopic'
  | 'deleteTopic'
  | 'send'
  | 'checkTransaction'
  | 'saveGroup'
  | 'deleteGroup'
  | 'resetOffsets'
  | 'unblock'
  | 'changeLetters';
