import { describeHosted } from '../module/hosted.suite.js';
import { startApacheHosted } from './apache-cluster.js';

describeHosted('Apache’s proxy 5.5.1', startApacheHosted);
