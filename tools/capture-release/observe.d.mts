import type { ClientInstance, Credentials } from 'rocketmq-core/client';
import type { Core } from './core.mjs';

/** One line for each message, by topic. */
type Messages = Readonly<Record<string, readonly string[]>>;

/** The JSON file beside the image of a store. */
export interface StoreRecord {
  readonly writtenAt: number;
  /** Recorded since format 3. */
  readonly format?: number;
  /** Whether the store has the subscriptions of connected consumers. Stores have them since format 5, but backups do not. */
  readonly hasMembers?: boolean;
  /** Of a super user, when the store has users. */
  readonly credentials?: Credentials;
  /** What the release itself has read from the image. */
  readonly found: { readonly messages: Messages };
}

export const STORE_SIZES: Readonly<Record<string, number>>;
export function messagesOf(instance: ClientInstance, topics: readonly string[]): Promise<Messages>;
export function observeStore(core: Core, folder: string, record: StoreRecord): Promise<StoreRecord['found']>;
