// Each fault takes away one mechanism by which sends follow the application's own transactions, and the generated programs have to notice.
import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { OrderedSends } from '../../../src/database/outbox/ordered-sends.js';
import { ApplicationTransaction } from '../../../src/database/unit-of-work/application-transaction.js';
import { typeOrm } from '../database/libraries.js';
import { World } from '../database/world.js';
import { useServer } from './atomicity.suite.js';
import { searchApplicationTransactions } from './application-search.js';
import { searchOwnershipIn } from './ownership.suite.js';

const SEEDS_MAX = 10;
const { prototype } = ApplicationTransaction;

const faults: readonly (readonly [string, () => unknown])[] = [
  ['a send leaves before the commit', () => jest.spyOn(prototype, 'route').mockImplementation((_, alone) => alone())],
  ['a savepoint does not wait for a send', () => jest.spyOn(prototype, 'sendsWritten').mockReturnValue(undefined)],
  ['the rollback to a savepoint keeps its hooks', () => jest.spyOn(prototype, 'noteSavepoint').mockReturnValue(undefined)],
  [
    'a later send overtakes the outbox',
    () => jest.spyOn(OrderedSends.prototype, 'inTurn').mockImplementation((_, { timeoutMs }, send) => send(timeoutMs)),
  ],
];

const running = useServer('postgres', () => Postgres.start());

describe('the search in transactions of the library alone', () => {
  const world = new World('postgres', () => typeOrm('postgres', running.server.url));
  afterEach(() => jest.restoreAllMocks());

  it.each(faults)('finds that %s', async (_, plant) => {
    plant();
    let violations: string[] = [];
    for (let seed = 1; seed <= SEEDS_MAX && violations.length === 0; seed += 1) {
      if (seed > 1) await world.renew();
      violations = await searchApplicationTransactions(world, seed);
    }
    expect(violations.join()).toContain('but found');
  });

  it('finds that the rollback of a job holds back the message of its caller', async () => {
    jest.spyOn(prototype, 'noteOwner').mockReturnValue(undefined);
    let violations: string[] = [];
    for (let seed = 1; seed <= SEEDS_MAX && violations.length === 0; seed += 1) {
      if (seed > 1) await world.renew();
      violations = await searchOwnershipIn(world, running.rival, 'typeOrm', seed);
    }
    expect(violations.join()).toContain('caller is held back wrongly');
  });
});
