import 'reflect-metadata';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { describeReadme } from './readme.suite.js';
import { describeRehearsals } from './wallets.suite.js';

describe('a rehearsal on PostgreSQL', () => describeRehearsals('postgres', () => Postgres.start()));
describe('the README on PostgreSQL', () => describeReadme('postgres', () => Postgres.start()));
