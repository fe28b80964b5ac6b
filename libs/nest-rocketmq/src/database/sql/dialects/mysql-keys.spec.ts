import { keys } from './mysql-keys.js';

describe('the column for replies in MySQL', () => {
  const [migrated, unmigrated] = [() => Promise.resolve([{ one: 1 }]), () => Promise.resolve([])];

  it('is looked up in each transaction if the table has no schema, because each tenant may have its own', async () => {
    const sql = keys('idempotency');
    expect([await sql.replyTable(migrated), await sql.replyTable(unmigrated)]).toEqual(['idempotency', undefined]);
  });

  it('is remembered if the table has a schema', async () => {
    const sql = keys('shop.idempotency');
    expect([await sql.replyTable(migrated), await sql.replyTable(unmigrated)]).toEqual(['shop.idempotency', 'shop.idempotency']);
  });
});
