import 'reflect-metadata';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { describePropagation } from './propagation.suite.js';

describe('propagations in a listener on PostgreSQL', () => describePropagation('postgres', () => Postgres.start()));
describe('propagations in a listener on MariaDB', () => describePropagation('mysql', () => MySql.start()));
