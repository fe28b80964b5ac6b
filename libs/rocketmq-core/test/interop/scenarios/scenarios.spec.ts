import { consumingScenarios } from './consuming.js';
import { delayScenarios } from './delay.js';
import { filteringScenarios } from './filtering.js';
import type { Scenario } from './frame.js';
import { groupsAndOffsetsScenarios } from './groups-and-offsets.js';
import { javaPoppingScenarios } from './java-popping.js';
import { orderedScenarios } from './ordered.js';
import { plainScenarios } from './plain.js';
import { popAnswerScenarios } from './pop-answers.js';
import { pullAndRequestScenarios } from './pull-and-request.js';
import { pullRefusalScenarios } from './pull-refusals.js';
import { retryScenarios } from './retry.js';
import { describeScenarios } from './suite.js';
import { transactionScenarios } from './transactions.js';

/** After the scenes of POP, Apache's broker takes nearly two minutes to restart. pop.long.spec.ts gives them one that does not restart. */
const atOurBroker = (scenarios: readonly Scenario[]): readonly Scenario[] => scenarios.map((one) => ({ ...one, targets: ['ours'] }));

const features: readonly (readonly [string, readonly Scenario[]])[] = [
  ['plain', plainScenarios],
  ['ordered', orderedScenarios],
  ['delay', delayScenarios],
  ['groups and offsets', groupsAndOffsetsScenarios],
  ['retry', retryScenarios],
  ['consuming', consumingScenarios],
  ['filtering', filteringScenarios],
  ['pull and request', pullAndRequestScenarios],
  ['pull refusals', pullRefusalScenarios],
  ['POP', atOurBroker(javaPoppingScenarios)],
  ['POP answers', atOurBroker(popAnswerScenarios)],
  // Last: see `startJavaBroker`.
  ['transactions', transactionScenarios],
];

describeScenarios({ title: 'the scenarios with', features });
