import 'reflect-metadata';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { describeAtomicity } from './atomicity.suite.js';

describe('transactions on MySQL', () => describeAtomicity('mysql', () => MySql.start('mysql8')));
