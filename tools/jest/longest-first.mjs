// The order of the files of the projects `interop` and `services`. Without times from an earlier run Jest begins with the largest files, so a fresh clone would
// end with one worker that waits for Java or a database while the others are idle.
import { basename } from 'node:path';

/** The files that take longest, in that order. */
const LONGEST = [
  'ledger',
  'postgres',
  'mariadb',
  'stores',
  'scenarios',
  'sdks',
  'our-client',
  'classic-sets',
  'java-clients',
  'java-examples',
  'transaction-stores',
  'apache',
  'secured-cluster',
  'mqadmin-parity',
];

function rankOf({ path }) {
  const rank = LONGEST.indexOf(basename(path).replace(/(\.long|\.release)?\.spec\.ts$/, ''));
  return rank === -1 ? LONGEST.length : rank;
}

export default class LongestFirst {
  sort(tests) {
    return tests.toSorted((a, b) => rankOf(a) - rankOf(b));
  }

  cacheResults() {}
}
