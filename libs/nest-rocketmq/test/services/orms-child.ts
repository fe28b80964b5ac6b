// A service on @nestjs/sequelize or @mikro-orm/nestjs, set up as the manual shows. Its listener fails once after it has written and sent.
import 'reflect-metadata';
import { Inject, Module, type DynamicModule, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { createRequire } from 'node:module';
import {
  Idempotent,
  mikroOrmAdapter,
  RocketMQDatabaseModule,
  RocketMQListener,
  RocketMQModule,
  RocketMQTemplate,
  sequelizeAdapter,
} from '../../src/index.js';
import type { MikroOrm, MikroOrmPackage, Sequelize, SequelizeModel } from './database/orms.js';

type OrmModule = Record<'forRoot' | 'forFeature', (options: object) => DynamicModule>;

const [name = '', manifest = '', url = '', topic = ''] = process.argv.slice(2);
const load = createRequire(manifest);
const options = { isolationLevel: 'READ COMMITTED' } as const;
const listener = { topic, group: topic, consumeFrom: 'first', retry: { backoff: [1000] } } as const;
const tried = new Set<string>();

async function announce(template: RocketMQTemplate, id: string): Promise<void> {
  await template.send(`${topic}-paid`, id);
  if (tried.has(id)) return;
  tried.add(id);
  throw new Error('the first attempt');
}

function onSequelize() {
  const { SequelizeModule, InjectModel } = load('@nestjs/sequelize') as {
    SequelizeModule: OrmModule;
    InjectModel: (model: Type) => ParameterDecorator;
  };
  const {
    Sequelize: token,
    Model,
    Table,
    Column,
  } = load('sequelize-typescript') as Record<'Sequelize' | 'Model', Type<object>> &
    Record<'Table' | 'Column', (options: object) => ClassDecorator & PropertyDecorator>;
  @Table({ tableName: 'writes', timestamps: false })
  class Write extends Model {}
  Column({ type: 'varchar(100)', primaryKey: true })(Write.prototype, 'id');

  class Billing {
    constructor(
      @InjectModel(Write) private readonly writes: SequelizeModel,
      private readonly template: RocketMQTemplate,
    ) {}

    @Idempotent({ key: String })
    @RocketMQListener(listener)
    async bill(id: string) {
      await this.writes.create({ id });
      await announce(this.template, id);
    }
  }
  const useFactory = (sequelize: Sequelize) => ({ adapter: sequelizeAdapter(sequelize), ...options });
  const imports = [
    SequelizeModule.forRoot({ uri: url, logging: false, autoLoadModels: true, synchronize: true }),
    SequelizeModule.forFeature([Write]),
    RocketMQDatabaseModule.forRootAsync({ inject: [token], useFactory }),
  ];
  return { imports, Billing };
}

function onMikroOrm() {
  const { MikroOrmModule } = load('@mikro-orm/nestjs') as { MikroOrmModule: OrmModule };
  const { MikroORM: token, EntitySchema } = load('@mikro-orm/core') as MikroOrmPackage & { MikroORM: Type };
  const isVersion7 = name === 'mikroOrm7';
  const { CreateRequestContext } = load(isVersion7 ? '@mikro-orm/decorators/legacy' : '@mikro-orm/core') as {
    CreateRequestContext: () => MethodDecorator;
  };
  const driver = url.startsWith('postgres') ? 'postgresql' : isVersion7 ? 'mariadb' : 'mysql';
  const { defineConfig } = load(`@mikro-orm/${driver}`) as { defineConfig: (options: object) => object };
  const entity = new EntitySchema({ name: 'Write', tableName: 'writes', properties: { id: { type: 'string', primary: true } } });

  class Billing {
    constructor(
      @Inject(token) private readonly orm: MikroOrm,
      private readonly template: RocketMQTemplate,
    ) {}

    @Idempotent({ key: String })
    @RocketMQListener(listener)
    @CreateRequestContext()
    async bill(id: string) {
      this.orm.em.create(entity, { id });
      await this.orm.em.flush();
      await announce(this.template, id);
    }
  }
  const useFactory = async (orm: MikroOrm) => ({ adapter: await mikroOrmAdapter(orm), ...options });
  const imports = [
    MikroOrmModule.forRoot(defineConfig({ clientUrl: url, entities: [entity] })),
    RocketMQDatabaseModule.forRootAsync({ inject: [token], useFactory }),
  ];
  return { imports, Billing };
}

async function main(): Promise<void> {
  const { imports, Billing } = name === 'sequelize' ? onSequelize() : onMikroOrm();
  @Module({ imports: [RocketMQModule.forRoot({ producer: { group: topic } }), ...imports], providers: [Billing] })
  class App {}
  const warnings: string[] = [];
  const warn = (text: unknown) => warnings.push(String(text));
  const app = await NestFactory.createApplicationContext(App, { logger: { log: () => undefined, warn, error: warn }, abortOnError: false });
  process.on('disconnect', () => void app.close());
  process.send?.(warnings);
}

void main();
