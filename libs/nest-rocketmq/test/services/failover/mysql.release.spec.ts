import 'reflect-metadata';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { describeFailover } from './failover.suite.js';

describe('a database failover on MySQL', () => describeFailover('mysql', () => MySql.start('mysql8')));
