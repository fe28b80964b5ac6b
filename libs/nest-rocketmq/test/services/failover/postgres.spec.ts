import 'reflect-metadata';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { describeFailover } from './failover.suite.js';

describe('a database failover on PostgreSQL', () => describeFailover('postgres', () => Postgres.start()));
