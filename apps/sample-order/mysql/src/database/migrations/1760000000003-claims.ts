import type { MigrationInterface, QueryRunner } from 'typeorm';

export class Claims1760000000003 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE orders ADD claimed_by varchar(64) NULL');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE orders DROP claimed_by');
  }
}
