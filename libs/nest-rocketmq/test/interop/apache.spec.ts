import 'reflect-metadata';
import { featureConf } from '../features/feature-world.js';
import { describeFeatures } from '../features/features.suite.js';
import { startApache } from './apache-cluster.js';
import { storeFeatures } from './stores.suite.js';

describeFeatures('Apache 5.5.1', () => startApache({ conf: featureConf }), storeFeatures);
