import 'reflect-metadata';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { describeServer } from './server.suite.js';

describe('the database contract on MariaDB', () => describeServer('mysql', () => MySql.start()));
