// An exception to the rule that nothing runs at import: a wrong @nestjs/microservices fails while modules load, before any function of this package is called.
import { checkMicroservices } from './microservices-check.js';
import { loadMicroservices, versionOf } from './nest-binding.cjs';

const warning = checkMicroservices({
  core: versionOf('@nestjs/core'),
  microservices: versionOf('@nestjs/microservices'),
  loadMicroservices,
});
if (warning !== undefined) process.emitWarning(warning);
