import 'reflect-metadata';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { describeReadme } from './readme.suite.js';
import { describeRehearsals } from './wallets.suite.js';

describe('a rehearsal on MariaDB', () => describeRehearsals('mysql', () => MySql.start()));
describe('the README on MariaDB', () => describeReadme('mysql', () => MySql.start()));
