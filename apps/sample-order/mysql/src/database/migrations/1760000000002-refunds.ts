import type { MigrationInterface, QueryRunner } from 'typeorm';

export class Refunds1760000000002 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE orders ADD shipping varchar(16) NULL');
    await runner.query(`CREATE TABLE provider_refunds (
      request_id varchar(64) NOT NULL PRIMARY KEY,
      order_id varchar(36) NULL,
      UNIQUE INDEX provider_refunds_by_order (order_id)
    ) ENGINE=InnoDB`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('DROP TABLE provider_refunds');
    await runner.query('ALTER TABLE orders DROP shipping');
  }
}
