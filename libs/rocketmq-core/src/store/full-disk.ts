import { isRetryTopic, type PropertyBytes, propertyOf, REDRIVE_SUFFIX, REDRIVEN_FROM } from '../protocol/index.js';
import type { MessageDraft } from './message-draft.js';
import { isMarker } from './replica/table-marker.js';
import type { StoreHealth } from './store-health.js';

/** Operators need their commands most when the disk is full. Markers and the states of dead letters are small, so they need no reserve. */
export function mayUseFullDisk(draft: MessageDraft<PropertyBytes>, health: StoreHealth): boolean {
  if (isMarker(draft) || (isRetryTopic(draft.topic) && draft.topic.endsWith(REDRIVE_SUFFIX))) return health.isRunning;
  return health.acceptsCopies && (draft.isCopy === true || propertyOf(draft.properties.text, REDRIVEN_FROM) !== undefined);
}
