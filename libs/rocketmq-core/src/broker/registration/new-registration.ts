import type { NameServers, RemotingClient } from '../../remoting/index.js';
import type { Clock, FileSystem, Logger } from '../../runtime/index.js';
import type { BoundAddress } from '../config/bound-address.js';
import { type BrokerConfig, isMaster } from '../config/broker-config.js';
import type { RoleAssignment } from '../roles/assignment.js';
import type { Role } from '../roles/role.js';
import type { SavedTables } from '../tables/saved-tables.js';
import type { Displacement } from './displacement.js';
import { NameClaim } from './name-claim.js';
import { RegisterLoop, registrationBody } from './register-loop.js';
import type { StoreIdentity } from './store-identity.js';

interface RegistrationParts {
  readonly config: BrokerConfig;
  readonly assignment?: RoleAssignment | undefined;
  readonly address: BoundAddress;
  readonly root: string;
  readonly tables: SavedTables;
  readonly displacement: Displacement;
  readonly storeIdentity: StoreIdentity;
  readonly onEarlyPromotion: ((refusal: string) => void) | undefined;
  /** It is created after the registration. */
  readonly role: Role;
  readonly client: RemotingClient;
  readonly nameServers: NameServers | undefined;
  readonly runtime: { readonly clock: Clock; readonly files: FileSystem; readonly logger: Logger };
}

export function newRegistration(parts: RegistrationParts, bootTimestamp: number): RegisterLoop {
  const { config, client, tables, assignment, displacement, storeIdentity } = parts;
  const { clock, files, logger } = parts.runtime;
  const shared = {
    client,
    clock,
    logger,
    addresses: () => (assignment?.isStandby === true ? [] : (parts.nameServers?.addresses ?? [])),
    identity: () => parts.address.identity,
  };
  const isElected = assignment !== undefined;
  const hasEpochs = () => isElected || files.existsSync(`${parts.root}/epochFileCheckpoint`);
  const isPromoted = () => parts.role.isPromoted === true;
  const onEarlyPromotion = (refusal: string) => parts.onEarlyPromotion?.(refusal);
  return new RegisterLoop({
    ...shared,
    claim: isMaster(config)
      ? new NameClaim({ ...shared, bootTimestamp, storeIdentity, hasEpochs, isElected, isPromoted, onEarlyPromotion, displacement })
      : undefined,
    encode: (topics) => {
      const { dataVersion: version, topics: all } = tables.topics.snapshot();
      const dataVersion = { ...version, stateVersion: assignment?.masterEpoch ?? version.stateVersion };
      const content = { topics: topics === 'all' ? all.values() : topics, dataVersion, brokerPermission: config.brokerPermission };
      return registrationBody(content, config.compressedRegister);
    },
    settings: config,
    onOrderedTopics: (topics) => tables.topics.markOrdered(topics),
  });
}
