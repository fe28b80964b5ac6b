import 'reflect-metadata';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { describeServer } from './server.suite.js';

describe('the database contract on PostgreSQL', () => describeServer('postgres', () => Postgres.start()));
