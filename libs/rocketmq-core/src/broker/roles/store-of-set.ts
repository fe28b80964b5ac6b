import { OperationFailed } from '../../base/index.js';
import type { FileSystem, Logger } from '../../runtime/index.js';

/**
 * For a master with a fixed role. It begins no epoch, so the set that its store belongs to would take its messages for the unconfirmed end of an
 * old one, and remove them.
 * @throws OperationFailed `refused` while the store is a member of a set with controllers
 */
export function refuseStoreOfSet(root: string, { files, logger }: { readonly files: FileSystem; readonly logger: Logger }): void {
  // A store that its set has turned away has an identity, but no epochs.
  if (!files.existsSync(`${root}/epochFileCheckpoint`)) return;
  const remedy = `Set enableControllerMode=true. If the broker has left its set for good, delete brokerIdentity and epochFileCheckpoint* in ${root}`;
  if (files.existsSync(`${root}/brokerIdentity`))
    throw new OperationFailed(
      'refused',
      `this store belongs to a replica set with controllers, which would remove the messages that the broker accepts without them. ${remedy}`,
    );
  logger.log('warn', 'this store is a copy from a replica set with controllers, and loses its new messages if it joins that set', {
    remedy,
  });
}
