import 'reflect-metadata';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { describeReadme } from './readme.suite.js';
import { describeRehearsals } from './wallets.suite.js';

describe('a rehearsal on MySQL 8', () => describeRehearsals('mysql', () => MySql.start('mysql8')));
describe('the README on MySQL 8', () => describeReadme('mysql', () => MySql.start('mysql8')));
