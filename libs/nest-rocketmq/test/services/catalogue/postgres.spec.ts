import 'reflect-metadata';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { useServer } from '../atomicity/atomicity.suite.js';
import { prismaExtensions } from '../atomicity/doubtful-sends.suite.js';
import { libraries } from '../database/libraries.js';
import { World } from '../database/world.js';
import { clientCases, runnerCases } from './by-hand.js';
import { callbackCases, sharedWorkCases } from './callbacks.js';
import { itGives } from './catalogue.js';
import { keyedCases } from './keyed.js';
import { startOn } from './sql-stage.js';

const running = useServer('postgres', () => Postgres.start());
const worldOf = (name: keyof typeof libraries) => new World('postgres', () => libraries[name]('postgres', running.server.url));

describe('the catalogue of sends with TypeORM', () => {
  const world = worldOf('typeOrm');
  itGives([...callbackCases, ...sharedWorkCases, ...runnerCases, ...keyedCases], () => startOn(world));
});

describe('the catalogue of sends with pg', () => {
  const world = worldOf('driver');
  itGives(clientCases, () => startOn(world));
});

describe('the catalogue of sends with Prisma', () => prismaExtensions(worldOf('prisma')));
