import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { eventually } from 'rocketmq-core/internal/testing';
import { DataSource } from 'typeorm';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import { RocketMQDatabaseModule, RocketMQTemplate, typeOrmAdapter } from '../../../src/index.js';
import { rehearse, RocketMQTestingModule } from '../../../testing/index.js';
import { Bike, bikeRental, Mail, type Mistake, topics, Voucher, Wallet } from './bike-rental.js';

let server: MySql;
let source: DataSource;

beforeAll(async () => {
  Logger.overrideLogger(false);
  server = await MySql.start();
  source = await new DataSource({
    type: 'mysql',
    url: server.url,
    entities: [Voucher, Wallet, Bike, Mail],
    synchronize: true,
  }).initialize();
});

afterAll(async () => {
  await source.destroy();
  await server.stop();
});

const rehearseWith = (mistake: Mistake | undefined, choice: { only: string } | { runsMax: number }) =>
  rehearse({
    broker: { topics },
    ...choice,
    app: async (testing) => {
      for (const entity of [Voucher, Wallet, Bike, Mail]) await source.manager.deleteAll(entity);
      await source.manager.insert(Wallet, { rider: 'ann' });
      await source.manager.insert(Bike, { id: 'b1' });
      // The default level, SERIALIZABLE, prevents this mistake.
      const level = mistake === 'reads, adds and saves' && ({ isolationLevel: 'READ COMMITTED' } as const);
      const database = RocketMQDatabaseModule.forRoot({ adapter: typeOrmAdapter(source), createTables: true, ...level });
      const app = await Test.createTestingModule({
        imports: [RocketMQTestingModule.forRoot({ testing }), database],
        providers: [...bikeRental(mistake), { provide: DataSource, useValue: source }],
      }).compile();
      app.useLogger(false);
      return app.init();
    },
    act: async (app) => {
      const send = (topic: string, payload: object) => app.get(RocketMQTemplate).send(topic, payload);
      await send('top-ups', { rider: 'ann', cents: 500 });
      await send('dockings', { bike: 'b1', station: 'harbour', sequence: 1 });
      await send('signups', { rider: 'ann' });
      await send('rides', { rider: 'ann', bike: 'b1', meters: 1200 });
      await send('defects', { bike: 'b1' });
      // Waiting for the mail keeps the runs without a fault free of races. Unlike `settle`, it lets a delayed message be overtaken.
      await eventually(async () => (await source.manager.count(Mail)) > 0);
      await send('top-ups', { rider: 'ann', cents: 300 });
      await send('dockings', { bike: 'b1', station: 'museum', sequence: 2 });
    },
    observe: async () => ({
      vouchers: await source.manager.count(Voucher),
      wallets: await source.manager.find(Wallet),
      bikes: await source.manager.find(Bike),
      mails: (await source.manager.find(Mail)).map(({ text }) => text).sort(),
    }),
  });

describe('a rehearsal of a service with TypeORM repositories on MariaDB', () => {
  const mistakes: [Mistake, string][] = [
    ['checks and then inserts', 'Riders.welcome#1:concurrent'],
    ['counts without @Idempotent', 'Fleet.addMileage#1:redelivered'],
    ['sends past the outbox', 'Riders.sendReceipt#1:fails-at-end'],
    ['lets the last write win', 'Fleet.dock#1:redelivered'],
    ['marks and then sends', 'Fleet.reportDefect#1:fails-before-send'],
    ['reads, adds and saves', 'Riders.topUp#1:interleaved'],
  ];

  it.each(isLong ? mistakes : mistakes.slice(0, 1))('finds the listener that %s', async (mistake, only) => {
    await expect(rehearseWith(mistake, { only })).rejects.toThrow(`Repeat this run with only: '${only}'`);
  });

  it('passes the service without mistakes', async () => {
    const { result, runs } = await rehearseWith(undefined, { runsMax: isLong ? 100 : 3 });
    expect(runs).not.toEqual([]);
    expect(result).toMatchObject({
      vouchers: 1,
      wallets: [{ cents: 800 }],
      bikes: [{ meters: 1200, station: 'museum', isBroken: true }],
      mails: ['ann rode 1200 m', 'collect b1'],
    });
  }, 600_000);
});
