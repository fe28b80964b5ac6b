import type { PermissionQuestion } from 'rocketmq-core/internal/protocol';
import type { ClusterView } from '../cluster/cluster-view.js';
import { hasLogin } from './login-check.js';
import { readOwnPolicies } from './own-policies.js';

/** The buttons of a page wait for the answer. */
const LIMITS = { timeoutMs: 2000 };

/** Returns each broker's answers to whether the viewer may make these requests. An answer is undefined if it could not be determined. */
export async function askRights(
  { admin, brokers, cache, connection }: ClusterView,
  questions: readonly PermissionQuestion[],
): Promise<(readonly (boolean | undefined)[])[]> {
  const credentials = typeof connection.credentials === 'function' ? connection.credentials() : connection.credentials;
  if (credentials === undefined) return [questions.map(() => true)];
  const answersAt = async (address: string) =>
    (await admin.users.checkPermissions(address, questions, LIMITS)) ??
    questions.map(await cache.read(`policies ${address}`, () => readOwnPolicies(admin, credentials.accessKey, address, LIMITS)));
  return Promise.all((await brokers.onePerSet()).map(({ address }) => answersAt(address).catch(() => [])));
}

/** For an action that no broker takes part in, so that the console has to enforce the permission. One broker must grant it, and none may refuse it. */
export async function isGranted(view: ClusterView, question: PermissionQuestion): Promise<boolean> {
  // While a cluster is down, a guarded console asks for no login, although the cluster may require one.
  if (view.connection.credentials === undefined) return !(await view.cache.read('has login', () => hasLogin(view.connection)));
  const answers = (await askRights(view, [question])).flat();
  return answers.includes(true) && !answers.includes(false);
}
