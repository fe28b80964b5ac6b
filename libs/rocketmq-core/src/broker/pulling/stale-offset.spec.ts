import { staleReason, type OffsetFacts } from './stale-offset.js';

const usual = {
  isMaster: true,
  queueEnd: 10,
  resumeOffset: 4,
  sharesOffsets: true,
  isUnchecked: false,
  hasMissedDeletion: false,
  inheritedEnd: Infinity,
};

describe('an offset in a queue that ends at 10, of a group that has committed 4', () => {
  it.each<[number, Partial<OffsetFacts>, ReturnType<typeof staleReason>]>([
    [10, {}, undefined],
    [11, {}, 'beyond-end'],
    [11, { isMaster: false }, undefined],
    [4, { isUnchecked: true, hasMissedDeletion: true, inheritedEnd: 2 }, undefined],
    [5, { isUnchecked: true, isMaster: false }, 'topic-recreated'],
    [5, { isUnchecked: true, sharesOffsets: false }, undefined],
    [5, { hasMissedDeletion: true, sharesOffsets: false }, 'topic-recreated'],
    [5, { hasMissedDeletion: true, isMaster: false }, undefined],
    [6, { inheritedEnd: 6 }, undefined],
    [7, { inheritedEnd: 6 }, 'log-truncated'],
    [7, { inheritedEnd: 6, sharesOffsets: false }, undefined],
  ])('%d with %j is stale by: %s', (queueOffset, facts, reason) => {
    expect(staleReason(queueOffset, { ...usual, ...facts })).toBe(reason);
  });
});
