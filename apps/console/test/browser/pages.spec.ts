import { servers } from '../../../../libs/rocketmq-core/test/interop/clusters.js';
import { pagesSuite } from './pages.suite.js';

describe('the console on our broker', () => pagesSuite(servers[0]!));
