// A bike rental in the usual style of a Nest service with TypeORM repositories. Each of its mistakes can be switched on alone.
import { Inject, Injectable, type Provider } from '@nestjs/common';
import { Column, DataSource, Entity, type EntityManager, LessThan, PrimaryColumn, PrimaryGeneratedColumn, type Repository } from 'typeorm';
import { Idempotent, RocketMQDatabase, RocketMQListener, RocketMQOutbox, RocketMQTemplate } from '../../../src/index.js';

export type Mistake =
  | 'checks and then inserts'
  | 'counts without @Idempotent'
  | 'sends past the outbox'
  | 'lets the last write win'
  | 'marks and then sends'
  | 'reads, adds and saves';

@Entity()
export class Voucher {
  @PrimaryGeneratedColumn() id!: number;
  @Column('varchar') rider!: string;
}

@Entity()
export class Wallet {
  @PrimaryColumn('varchar') rider!: string;
  @Column('int', { default: 0 }) cents!: number;
}

@Entity()
export class Bike {
  @PrimaryColumn('varchar') id!: string;
  @Column('int', { default: 0 }) meters!: number;
  @Column('varchar', { default: 'depot' }) station!: string;
  @Column('int', { default: 0 }) sequence!: number;
  @Column('boolean', { default: false }) isBroken!: boolean;
}

@Entity()
export class Mail {
  @PrimaryGeneratedColumn() id!: number;
  @Column('varchar') text!: string;
}

interface Ride {
  rider: string;
  bike: string;
  meters: number;
}

export const topics = ['signups', 'top-ups', 'rides', 'dockings', 'defects', 'mails'];

const idempotentUnless = (isLeftOut: boolean): MethodDecorator => (isLeftOut ? () => undefined : Idempotent());

function ridersWith(mistake: Mistake | undefined): Provider {
  @Injectable()
  class Riders {
    @Inject(RocketMQDatabase) private readonly database!: RocketMQDatabase<EntityManager>;

    constructor(
      @Inject(Voucher) private readonly vouchers: Repository<Voucher>,
      @Inject(Wallet) private readonly wallets: Repository<Wallet>,
      private readonly template: RocketMQTemplate,
      private readonly outbox: RocketMQOutbox<EntityManager>,
    ) {}

    @idempotentUnless(mistake === 'checks and then inserts')
    @RocketMQListener({ topic: 'signups', group: 'vouchers' })
    async welcome({ rider }: { rider: string }) {
      if (await this.vouchers.existsBy({ rider })) return;
      await this.vouchers.save({ rider });
    }

    @Idempotent()
    @RocketMQListener({ topic: 'top-ups', group: 'wallets' })
    async topUp({ rider, cents }: { rider: string; cents: number }) {
      if (mistake !== 'reads, adds and saves') return void (await this.wallets.increment({ rider }, 'cents', cents));
      const wallet = await this.wallets.findOneByOrFail({ rider });
      wallet.cents += cents;
      await this.wallets.save(wallet);
    }

    @Idempotent()
    @RocketMQListener({ topic: 'rides', group: 'receipts' })
    async sendReceipt({ rider, meters }: Ride) {
      const mail = { text: `${rider} rode ${meters} m` };
      if (mistake === 'sends past the outbox') await this.database.outside(() => this.template.send('mails', mail));
      else await this.outbox.add(this.wallets.manager, 'mails', mail);
    }
  }

  return Riders;
}

function fleetWith(mistake: Mistake | undefined): Provider {
  @Injectable()
  class Fleet {
    constructor(
      @Inject(Bike) private readonly bikes: Repository<Bike>,
      private readonly template: RocketMQTemplate,
      private readonly outbox: RocketMQOutbox<EntityManager>,
    ) {}

    @idempotentUnless(mistake === 'counts without @Idempotent')
    @RocketMQListener({ topic: 'rides', group: 'mileage' })
    async addMileage({ bike, meters }: Ride) {
      await this.bikes.increment({ id: bike }, 'meters', meters);
    }

    @RocketMQListener({ topic: 'dockings', group: 'stations' })
    async dock({ bike, station, sequence }: { bike: string; station: string; sequence: number }) {
      const isNewer = mistake === 'lets the last write win' ? {} : { sequence: LessThan(sequence) };
      await this.bikes.update({ id: bike, ...isNewer }, { station, sequence });
    }

    @idempotentUnless(mistake === 'marks and then sends')
    @RocketMQListener({ topic: 'defects', group: 'workshop' })
    async reportDefect({ bike }: { bike: string }) {
      const { affected } = await this.bikes.update({ id: bike, isBroken: false }, { isBroken: true });
      if (affected === 0) return;
      const mail = { text: `collect ${bike}` };
      if (mistake === 'marks and then sends') await this.template.send('mails', mail);
      else await this.outbox.add(this.bikes.manager, 'mails', mail);
    }
  }

  return Fleet;
}

@Injectable()
class Mailer {
  constructor(@Inject(Mail) private readonly mails: Repository<Mail>) {}

  @Idempotent()
  @RocketMQListener({ topic: 'mails', group: 'mailer' })
  async deliver({ text }: { text: string }) {
    await this.mails.insert({ text });
  }
}

export function bikeRental(mistake: Mistake | undefined): Provider[] {
  const repositories = [Voucher, Wallet, Bike, Mail].map((entity) => ({
    provide: entity,
    inject: [DataSource],
    useFactory: (source: DataSource) => source.getRepository(entity),
  }));
  return [ridersWith(mistake), fleetWith(mistake), Mailer, ...repositories];
}
