import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import mongoose, { type Connection } from 'mongoose';
import { MongoDb } from '../../../../rocketmq-core/test/kit/mongodb.js';
import {
  Idempotent,
  mongooseAdapter,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListener,
  RocketMQTemplate,
  type IdempotentOptions,
} from '../../../src/index.js';
import { rehearse, RocketMQTestingModule, type RehearsalOptions, type RocketMQTesting } from '../../../testing/index.js';

export interface Code {
  readonly pack: (part: number) => PromiseLike<unknown>;
  /** By default, it sends both parts of the order. */
  readonly act?: () => Promise<unknown>;
  readonly idempotent?: IdempotentOptions | false;
}

type Selection = Pick<RehearsalOptions<never>, 'only' | 'skip' | 'log' | 'compareWithoutTransaction'>;

export const RACE = 'Packing.pack#1:interleaved';

function modelsOf(connection: Connection) {
  const totals = (unique: boolean) => new mongoose.Schema({ customer: { type: String, unique }, sum: Number });
  return {
    orders: connection.model('Order', new mongoose.Schema({ packed: Number, shipments: Number })),
    parts: connection.model('Part', new mongoose.Schema({ _id: Number })),
    totals: connection.model('Total', totals(false)),
    uniqueTotals: connection.model('UniqueTotal', totals(true)),
  };
}

/** Starts MongoDB for a `describe` block, and rehearses a Mongoose service that packs the two parts of one order. */
export class MongoOrders {
  connection!: Connection;
  models!: ReturnType<typeof modelsOf>;
  database!: RocketMQDatabase<unknown>;
  template!: RocketMQTemplate;

  constructor(members: 'standalone' | 1) {
    let server: MongoDb;
    beforeAll(async () => {
      Logger.overrideLogger(false);
      server = await MongoDb.start(members);
      this.connection = await mongoose.createConnection(server.url).asPromise();
      this.models = modelsOf(this.connection);
      await this.connection.syncIndexes();
    });
    afterAll(() => this.connection.close().finally(() => server.stop()));
  }

  readonly searchParts = async (part: number): Promise<void> => {
    const { parts, orders } = this.models;
    await parts.create({ _id: part });
    if ((await parts.find()).length === 2) await orders.updateOne({}, { $inc: { shipments: 1 } });
  };

  readonly countParts = async (part: number): Promise<void> => {
    const { parts, orders } = this.models;
    await parts.create({ _id: part });
    const order = await orders.findOneAndUpdate({}, { $inc: { packed: 1 } }, { returnDocument: 'after' });
    if (order?.packed === 2) await orders.updateOne({}, { $inc: { shipments: 1 } });
  };

  readonly readAndSave = async (part: number): Promise<void> => {
    const order = await this.models.orders.findOne().orFail();
    await order.set({ packed: Number(order.packed) + part }).save();
  };

  upsertInto(model: 'totals' | 'uniqueTotals'): Code['pack'] {
    return (part) => this.models[model].updateOne({ customer: 'ada' }, { $inc: { sum: part } }, { upsert: true });
  }

  rehearse(code: Code, selection: Selection = { only: RACE }) {
    const { orders, parts, totals, uniqueTotals } = this.models;
    return rehearse({
      log: () => undefined,
      ...selection,
      app: (testing) => this.start(testing, code),
      act: code.act ?? (() => this.template.send('parts', 1).then(() => this.template.send('parts', 2))),
      observe: async () => ({
        ...(await orders.findOne({}, '-_id -__v').lean()),
        parts: await parts.countDocuments(),
        sums: [...(await totals.find()), ...(await uniqueTotals.find())].map(({ sum }) => sum),
      }),
    });
  }

  private async start(testing: RocketMQTesting, { pack, idempotent = {} }: Code) {
    const collections = await this.connection.getClient().db().collections();
    await Promise.all(collections.map((collection) => collection.deleteMany({})));
    await this.models.orders.create({ packed: 0, shipments: 0 });
    const AsConfigured = idempotent === false ? () => undefined : Idempotent(idempotent);
    class Packing {
      @AsConfigured
      @RocketMQListener({ topic: 'parts', group: 'packing' })
      async pack(part: number): Promise<void> {
        await pack(part);
      }
    }
    const app = await Test.createTestingModule({
      imports: [
        RocketMQTestingModule.forRoot({ testing }),
        RocketMQDatabaseModule.forRoot({ adapter: mongooseAdapter(this.connection), createTables: true }),
      ],
      providers: [Packing, { provide: 'connection', useValue: this.connection }],
    }).compile();
    app.useLogger(false);
    this.database = app.get(RocketMQDatabase);
    this.template = app.get(RocketMQTemplate);
    return app.init();
  }
}
