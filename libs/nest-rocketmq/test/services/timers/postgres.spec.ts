import 'reflect-metadata';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { describeTimers } from './timers.suite.js';

describe('the recipe for timers on PostgreSQL', () => describeTimers('postgres', () => Postgres.start()));
