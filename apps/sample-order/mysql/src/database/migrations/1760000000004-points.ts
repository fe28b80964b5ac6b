import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The entries replace the table `points`, which stays because processes of the previous version write to it during a deployment. */
export class Points1760000000004 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`CREATE TABLE IF NOT EXISTS points_entries (
      order_id varchar(36) NOT NULL,
      event varchar(16) NOT NULL,
      customer varchar(100) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
      amount int NOT NULL,
      PRIMARY KEY (order_id, event),
      INDEX points_entries_by_customer (customer)
    ) ENGINE=InnoDB`);
    // The broker may no longer have the messages of earlier payments and refunds.
    await runner.query(`INSERT IGNORE INTO points_entries
      SELECT id, 'paid', customer, quantity * 10 FROM orders WHERE status IN ('PAID', 'REFUNDED')
      UNION ALL
      SELECT id, 'refunded', customer, quantity * -10 FROM orders WHERE status = 'REFUNDED'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('DROP TABLE points_entries');
  }
}
