import 'reflect-metadata';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { describeTimers } from './timers.suite.js';

describe('the recipe for timers on MariaDB', () => describeTimers('mysql', () => MySql.start()));
