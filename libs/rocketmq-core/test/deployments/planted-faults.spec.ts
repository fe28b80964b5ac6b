/** @jest-environment <rootDir>/tools/jest/shared-environment.mjs */
import { PopSources } from '../../src/broker/pop/pop-sources.js';
import { BrokerPeers } from '../../src/client/consumer/members/broker-peers.js';
import { GroupPeers } from '../../src/client/consumer/members/group-peers.js';
import { Forwarder } from '../../src/client/consumer/push/forwarding/forwarder.js';
import { isRetryTopic } from '../../src/protocol/index.js';
import { sampleOf, SEARCH_TIMEOUT_MS, sizes } from '../kit/sizes.js';
import { patch } from '../simulation/patch.js';
import type { Mode } from './member.js';
import { failuresOf } from './random-deployments.js';

const withOwnFilter = (isAffected: (retryFlag: number) => boolean) => () =>
  patch(PopSources, (original) => ({
    of(...[selection, admitted]: Parameters<PopSources['of']>) {
      const sources = original.of.call(this, selection, admitted);
      return sources.map((source) => (isAffected(source.retryFlag) ? { ...source, filter: admitted.filter } : source));
    },
  }));

const faults: [string, Mode, RegExp, () => () => void][] = [
  ['a member pulls only its own tags', 'queue', /is lost/, () => patch(BrokerPeers, () => ({ filterFor: <T>(own: T) => own }))],
  [
    'members without the topic get its queues',
    'queue',
    /is lost/,
    () => patch(GroupPeers, () => ({ subscribersOf: (_: string, ids: readonly string[]) => ids })),
  ],
  [
    'a retry goes to the member that reads it',
    'queue',
    /without its listener/,
    () =>
      patch(Forwarder, (original) => ({
        deliver(...[messages]: Parameters<Forwarder['deliver']>) {
          if (isRetryTopic(this['processQueue'].queue.topic)) this['parts'].submit(messages);
          else original.deliver.call(this, messages);
        },
      })),
  ],
  [
    'ordered messages are forwarded out of turn',
    'ordered',
    /overtaken/,
    () =>
      patch(Forwarder, (original) => ({
        deliver(...[messages]: Parameters<Forwarder['deliver']>) {
          Object.assign(this['parts'], { order: 'none' });
          original.deliver.call(this, messages);
        },
      })),
  ],
  ['a POP skips the tags of other members', 'message', /is lost/, withOwnFilter((retryFlag) => retryFlag === 0)],
  ['a POP filters retries', 'message', /is lost/, withOwnFilter((retryFlag) => retryFlag !== 0)],
];

it.each(sampleOf(faults, sizes.plantedFaultsOneIn))(
  'the search of deployments finds that %s',
  async (_, mode, finding, plant) => {
    const undo = plant();
    const failures = await failuresOf(
      [1, 2, 3, 4, 5, 6].map((seed) => [mode, seed]),
      10,
    ).finally(undo);
    expect(failures).toContainEqual(expect.stringMatching(finding));
  },
  SEARCH_TIMEOUT_MS,
);
