// Prisma's engine sends the statements of a savepoint itself, before and after the callback of a nested transaction. It only counts the levels, so
// one release too many is the real COMMIT. The callback is therefore held open, and each of those statements takes its turn in the gate.
import { randomBytes } from 'node:crypto';
import type { DatabaseDialect } from '../database-adapter.js';
import type { Participant } from '../transaction/guard.js';

type Begin<Client> = (callback: (client: Client) => Promise<unknown>) => Promise<unknown>;

/** A savepoint that is never ended is rolled back with the outermost transaction. */
interface EngineSavepoint<Client> {
  readonly client: Client;
  readonly release: () => Promise<true>;
  /** Also releases the savepoint. Rejects after a failed release, because Prisma has then rolled back the level around this one. */
  readonly rollBack: () => Promise<unknown>;
}

const STILL_RUNNING = 'a nested transaction ended while another one inside it was still running. Await each nested transaction';

function setSavepoint<Client>(begin: Begin<Client>): Promise<EngineSavepoint<Client>> {
  return new Promise((onSet, onRefused) => {
    const hold = (client: Client) =>
      new Promise<void>((succeed, fail) => {
        const release = async () => {
          succeed();
          await ended;
          return true as const;
        };
        const rollBack = () => {
          const request = new Error('rollback');
          fail(request);
          return ended.catch((error: unknown) => {
            if (error !== request) throw error;
          });
        };
        onSet({ client, release, rollBack });
      });
    const ended: Promise<unknown> = begin(hold);
    ended.catch(onRefused);
  });
}

export async function runNested<Client extends { $queryRawUnsafe(text: string): PromiseLike<unknown> }>(
  participant: Participant,
  dialect: DatabaseDialect,
  begin: Begin<Client>,
  work: (client: Client) => Promise<unknown>,
): Promise<unknown> {
  // Only the gate sees this name, which has to be unique as the engine's names are.
  const name = `prisma_${randomBytes(8).toString('hex')}`;
  const savepoint = (await participant.run(`SAVEPOINT ${name}`, () => setSavepoint(begin))) as EngineSavepoint<Client>;
  try {
    const result = await work(savepoint.client);
    // PostgreSQL refuses the release after an error that the work has ignored. This statement fails in its place.
    if (dialect === 'postgres') await savepoint.client.$queryRawUnsafe('SELECT 1');
    if (await participant.run(`RELEASE ${name}`, savepoint.release)) return result;
    throw new Error(STILL_RUNNING);
  } catch (error) {
    await participant.run(`ROLLBACK TO ${name}`, savepoint.rollBack);
    await participant.run(`RELEASE ${name}`, () => Promise.resolve()).catch(() => undefined);
    throw error;
  }
}
