import { inspect } from 'node:util';
import { RpcException } from '@nestjs/microservices';
import { replyErrorOf } from '../../../src/sending/reply-error.js';
import { errorText } from '../../../src/common/errors.js';
import { shownError } from '../../../src/common/query-errors.js';
import { causeText } from '../../../src/supervision/driver-errors.js';
import type { World } from './world.js';

export function reasonContract(world: World): void {
  it('describes a failed query by its cause, without its parameters', async () => {
    await world.execute('DROP TABLE IF EXISTS accounts', 'CREATE TABLE accounts (email varchar(50) PRIMARY KEY, age int)');
    const { adapter, ordinary } = world.library;
    const insert = async (...values: string[]) =>
      ordinary.run(`INSERT INTO accounts VALUES (${adapter.dialect === 'mysql' ? '?, ?' : '$1, $2::text::int'})`, values);
    const secret = `private' - "private"\nprivate`;
    await insert(secret, '1');
    for (const values of [
      [secret, '2'],
      ['other', secret],
    ]) {
      const error = (await insert(...values).catch((thrown: unknown) => thrown)) as Error;
      const wrapper = new Error('failed to sign up', { cause: error });
      for (const shown of [
        errorText(error),
        errorText(wrapper),
        causeText(error),
        shownError(error),
        replyErrorOf(new RpcException(error)),
      ]) {
        expect(inspect(shown, { depth: 9 })).toMatch(/duplicate|integer/i);
        expect(inspect(shown, { depth: 9 })).not.toContain('private');
      }
    }
  });
}
