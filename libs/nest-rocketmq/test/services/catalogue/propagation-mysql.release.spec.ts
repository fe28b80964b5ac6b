import 'reflect-metadata';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { describePropagation } from './propagation.suite.js';

describe('propagations in a listener on MySQL', () => describePropagation('mysql', () => MySql.start('mysql8')));
