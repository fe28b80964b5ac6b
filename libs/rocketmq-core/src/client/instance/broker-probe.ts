import { UnregisterClient } from '../../protocol/index.js';
import type { Peer } from '../../remoting/index.js';

const TIMEOUT_MS = 3000;

/**
 * Makes a broker whose disk has stalled say something, so that the client keeps the connection with all its sends instead of repeating them on a new
 * one. The protocol has no ping. Without a group, this request has no effect and needs no permission (ClientManageProcessor.unregisterClient).
 */
export function probeBroker(peer: Peer): void {
  peer.invoke(UnregisterClient, { clientID: 'probe' }, { timeoutMs: TIMEOUT_MS }).catch(() => undefined);
}
