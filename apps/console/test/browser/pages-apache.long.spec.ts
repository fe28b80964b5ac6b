import { apacheServers } from '../../../../libs/rocketmq-core/test/interop/clusters.js';
import { pagesSuite } from './pages.suite.js';

describe('the console on Apache 5.5.1', () => pagesSuite(apacheServers[0]!));
