import 'reflect-metadata';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { describeServer } from './server.suite.js';

describe('the database contract on MySQL', () => describeServer('mysql', () => MySql.start('mysql8')));
