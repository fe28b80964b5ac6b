import type { BrokerNode } from 'rocketmq-core/client';
import { acrossBrokers } from 'rocketmq-core/internal/client';
import type { Session } from '../definition/session.js';

/** Describes each user and policy of a broker, with the command that deletes it. */
async function accessAt({ admin }: Session, address: string) {
  const users = (await admin.users.list(address, { omitPasswords: true })).map(({ username }) => ({
    what: `the user ${username}`,
    command: `deleteUser -u ${username}`,
  }));
  const rights = (await admin.acls.list(address)).flatMap(({ subject, policies = [] }) =>
    policies
      .flatMap(({ entries = [] }) => entries)
      .map(({ resource }) => ({ what: `a policy of ${subject} for ${resource}`, command: `deleteAcl -s ${subject} -r '${resource}'` })),
  );
  return [...users, ...rights];
}

/** A broker that was removed, or restored from a backup, has missed the revocations since then. */
export async function noteExtraAccess(session: Session, { brokerName, cluster }: BrokerNode): Promise<void> {
  const { masters } = await session.admin.cluster.scope({ cluster });
  const { items, failures } = await acrossBrokers(masters, async (master) =>
    (await accessAt(session, master.address)).map((access) => ({ ...access, isOwn: master.brokerName === brokerName })),
  );
  // Brokers without access control refuse these lists.
  if (failures.length > 0) return;
  const elsewhere = new Set(items.filter(({ isOwn }) => !isOwn).map(({ what }) => what));
  for (const { what, command } of items.filter((access) => !elsewhere.has(access.what)))
    session.output.note(`only ${brokerName} has ${what}; if it was revoked, run "rocketmq ${command} --brokerName ${brokerName}"`);
}
