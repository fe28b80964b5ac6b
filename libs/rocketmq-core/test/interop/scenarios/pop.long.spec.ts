import { javaPoppingScenarios } from './java-popping.js';
import { popAnswerScenarios } from './pop-answers.js';
import { describeScenarios } from './suite.js';

describeScenarios({
  title: 'the scenarios of POP with',
  features: [
    ['Java', javaPoppingScenarios],
    ['answers', popAnswerScenarios],
  ],
});
