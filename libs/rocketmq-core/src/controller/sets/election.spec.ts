import type { ReplicaSet } from '../../protocol/index.js';
import { designate, elect, withConfirmOffset, withLoneEnd } from './election.js';
import { type Heartbeat, HeartbeatTable } from './heartbeat-table.js';
import { alterSyncStateSet, applyBrokerId, newSet, registerReplica, removeReplicas } from './membership.js';

const fresh = [1, 2, 3].reduce((set, id) => applyBrokerId(set, id, `host:${id};0`), newSet('C'));
const running: ReplicaSet = { ...fresh, masterId: 1, masterEpoch: 4, syncStateSet: [1, 2, 3], syncStateSetEpoch: 7 };
const key = (brokerId: number) => ({ brokerName: 'b', brokerId });
const usual = { epoch: 4, maxOffset: 100, confirmOffset: 100, electionPriority: 5, timeoutMs: 2000, claimsSet: false };

function heard(beats: Record<number, Partial<Heartbeat>>, atMs: number, table = new HeartbeatTable(0)): HeartbeatTable {
  for (const [id, beat] of Object.entries(beats)) table.beat(key(Number(id)), { ...usual, ...beat }, { closed: false }, atMs);
  return table;
}

/** These replicas have sent heartbeats for a minute, the others none. */
const only = (beats: Record<number, Partial<Heartbeat>>) => heard(beats, 60_000, heard(beats, 0)).of('b', 60_000);

describe('the election of a master', () => {
  it('keeps a live master, also beside a longer log', () => {
    expect(elect(running, only({ 1: {}, 2: { maxOffset: 999 } }))).toBe(running);
  });

  it.each<[string, Partial<Heartbeat>]>([
    ['epoch', { epoch: 3, maxOffset: 999 }],
    ['end of the log', { maxOffset: 99, electionPriority: 1 }],
    ['priority', { electionPriority: 6 }],
  ])('decides by the %s', (_, worse) => {
    expect(elect(running, only({ 2: worse, 3: {} }))).toMatchObject({
      masterId: 3,
      masterEpoch: 5,
      syncStateSet: [3],
      syncStateSetEpoch: 8,
    });
  });

  it('goes on to the next in-sync replica when the winner dies before it claims the set', () => {
    const claiming = { claimsSet: true };
    const first = elect(running, only({ 2: claiming, 3: claiming }));
    expect(first).toMatchObject({ masterId: 2, syncStateSet: [1, 2, 3], syncStateSetEpoch: 8 });
    expect(elect(first, only({ 3: claiming })).masterId).toBe(3);
    const claim = { masterId: 2, masterEpoch: 5, syncStateSet: [2], syncStateSetEpoch: 8 };
    expect(elect(alterSyncStateSet(first, claim, only({ 2: claiming })), only({ 3: claiming })).masterId).toBeUndefined();
  });

  it('has no master rather than one that is not in sync', () => {
    const vacant = elect({ ...running, syncStateSet: [1, 2] }, only({ 3: {} }));
    expect(vacant).toMatchObject({ masterId: undefined, syncStateSet: [1, 2] });
    expect(elect(vacant, only({ 3: {} }))).toBe(vacant);
    expect(
      elect(
        removeReplicas(vacant, [1, 2], () => true),
        only({ 3: {} }),
      ).masterId,
    ).toBe(3);
  });

  it('waits in a new set for the longest log, and counts on from its epoch', () => {
    const table = heard({ 1: { maxOffset: 0 } }, 60_000);
    expect(elect(fresh, table.of('b', 61_000))).toBe(fresh);
    table.expect(key(2), { closed: false }, 61_000);
    expect(elect(fresh, heard({ 1: { maxOffset: 0 } }, 65_000, table).of('b', 65_000))).toBe(fresh);
    expect(elect(fresh, heard({ 2: {} }, 66_000, table).of('b', 66_000))).toMatchObject({ masterId: 2, masterEpoch: 5 });
  });

  it('listens for a heartbeat timeout after a start or a suspension of the controller', () => {
    const table = heard({ 2: {} }, 1000);
    expect([2000, 2001].map((nowMs) => elect(running, table.of('b', nowMs)).masterId)).toEqual([1, 2]);
    heard({ 1: {} }, 3000, table).resumed(50_000);
    heard({ 2: {} }, 51_000, table);
    expect([52_000, 52_001].map((nowMs) => elect(running, table.of('b', nowMs)).masterId)).toEqual([1, 2]);
  });

  it('neither resumes a restarted master nor trusts the heartbeats of its last process', () => {
    const table = heard({ 1: { maxOffset: 999 }, 2: {} }, 0);
    table.expect(key(1), { closed: false }, 1);
    expect(elect(registerReplica(running, 1, 'host:1', only({ 1: {} })), table.of('b', 2)).masterId).toBe(2);
  });

  it('follows an operator to an in-sync replica, and to a silent one only without a master', () => {
    const liveness = only({ 1: {}, 2: {} });
    expect(designate(running, 2, liveness).masterId).toBe(2);
    expect(() => designate({ ...running, syncStateSet: [1] }, 2, liveness)).toThrow('2012: broker 2 may be missing acknowledged messages');
    expect(() => designate(running, 9, liveness)).toThrow('is not registered');
    expect(() => designate(running, 3, liveness)).toThrow('is not sending heartbeats');
    expect(designate({ ...running, masterId: undefined }, 3, only({})).masterId).toBe(3);
  });
});

describe('the members of a set', () => {
  const alone = { ...running, syncStateSet: [1] };
  const proposal = { masterId: 1, masterEpoch: 4, syncStateSet: [1, 2], syncStateSetEpoch: 7 };

  it.each([
    [2000, { masterEpoch: 3 }],
    [2001, { syncStateSetEpoch: 6 }],
    [2002, { masterId: 2 }],
    [2003, { syncStateSet: [1, 9] }],
    [2006, { syncStateSet: [1, 3] }],
    [2013, { syncStateSet: [2] }],
  ])('stay, with refusal %i, after the proposal %j', (code, wrong) => {
    expect(() => alterSyncStateSet(alone, { ...proposal, ...wrong }, only({ 1: {}, 2: {} }))).toThrow(`${code}: `);
  });

  it('get a new epoch when they are proposed again', () => {
    expect(alterSyncStateSet(alone, { ...proposal, syncStateSet: [1] }, only({ 1: {} })).syncStateSetEpoch).toBe(8);
  });

  it('never share an id', () => {
    expect(applyBrokerId(fresh, 2, 'host:2;0')).toBe(fresh);
    expect(() => applyBrokerId(fresh, 2, 'other:2;0')).toThrow('2014: ');
    expect(() =>
      applyBrokerId(
        removeReplicas(fresh, [3], () => true),
        3,
        'other:3;0',
      ),
    ).toThrow('the next available id is 4');
  });
});

describe('a log that is shorter than what was confirmed', () => {
  const vacant: ReplicaSet = { ...running, masterId: undefined, syncStateSet: [1, 2], confirmOffset: 100 };
  const restored = { maxOffset: 40 };

  it('is known by the confirm offset of our master, as far as the members have reported it', () => {
    const master = { claimsSet: true, maxOffset: 300, confirmOffset: 250 };
    const confirmed = (set: ReplicaSet, beats: Parameters<typeof only>[0]) => withConfirmOffset(set, only(beats)).confirmOffset;
    expect(confirmed(running, { 1: master, 2: { maxOffset: 300 } })).toBe(250);
    expect(confirmed(running, { 1: master, 2: { maxOffset: 200 } })).toBe(200);
    expect(confirmed({ ...running, confirmOffset: 220 }, { 1: master, 2: restored })).toBe(220);
    expect(confirmed(running, { 1: { ...master, claimsSet: false } })).toBeUndefined();
    expect(confirmed(running, { 1: { ...master, epoch: 3 } })).toBeUndefined();
  });

  it('loses against a complete member, for which the set waits', () => {
    expect(elect(vacant, only({ 1: restored, 3: {} }))).toBe(vacant);
    expect(elect(vacant, only({ 1: { ...restored, epoch: 9 }, 2: {} }))).toMatchObject({ masterId: 2, confirmOffset: 100 });
  });

  it('makes the set wait for all replicas when every member has one, and then the longest log leads', () => {
    expect(elect(vacant, only({ 1: restored, 2: restored }))).toBe(vacant);
    const elected = elect(vacant, only({ 1: restored, 2: restored, 3: { maxOffset: 70 } }));
    expect(elected).toMatchObject({ masterId: 3, syncStateSet: [3], confirmOffset: 70 });
  });

  it('is not judged by a heartbeat that a newer one may follow', () => {
    const beats = { 1: restored, 2: restored, 3: {} };
    const table = heard(beats, 60_000, heard({ ...beats, 2: { maxOffset: 30 } }, 0));
    expect(elect(vacant, table.of('b', 60_500))).toBe(vacant);
    expect(elect(vacant, heard(beats, 62_000, table).of('b', 62_000)).masterId).toBe(3);
  });

  it('does not wait for a replica whose machine was replaced, unless that was in sync', () => {
    const replaced = applyBrokerId(vacant, 4, 'host:3;9');
    const beats = only({ 1: restored, 2: { maxOffset: 50 }, 4: { maxOffset: 0 } });
    expect(elect(replaced, beats).masterId).toBe(2);
    expect(elect({ ...replaced, syncStateSet: [1, 3] }, beats).masterId).toBeUndefined();
  });

  it('is known by what a running replica has seen confirmed, when the controllers come from a backup too', () => {
    const outdated = { ...vacant, confirmOffset: 40 };
    const complete = { claimsSet: true, epoch: 6, maxOffset: 500, confirmOffset: 500 };
    const elected = elect(outdated, only({ 1: restored, 2: restored, 3: complete }));
    expect(elected).toMatchObject({ masterId: 3, masterEpoch: 7, syncStateSet: [3] });
  });

  it('is not assumed because a replica of an earlier epoch has seen more confirmed', () => {
    expect(elect(vacant, only({ 2: {}, 3: { claimsSet: true, epoch: 3, maxOffset: 500, confirmOffset: 500 } })).masterId).toBe(2);
  });

  it('does not outlast a master whose log has a later epoch than restored controllers know', () => {
    expect(elect(running, only({ 1: { epoch: 6, maxOffset: 500 }, 2: restored }))).toMatchObject({ masterId: 1, masterEpoch: 7 });
  });

  it('leads at once when an operator chooses it', () => {
    expect(designate(vacant, 1, only({ 1: restored }))).toMatchObject({ masterId: 1, confirmOffset: 40 });
  });

  it('is assumed after a power cut, whatever its length', () => {
    const table = new HeartbeatTable(0);
    const report = (id: number, maxOffset: number) => {
      for (const atMs of [0, 60_000]) table.reportIncomplete(key(id), { epoch: 4, maxOffset }, { closed: false }, atMs);
      return elect(vacant, table.of('b', 60_000)).masterId;
    };
    expect([report(1, 120), report(2, 130), report(3, 110)]).toEqual([undefined, undefined, 2]);
  });
});

describe('a master that no slave has joined since its election', () => {
  const elected = elect(running, only({ 2: {} }));
  const saying = (loneSetEpoch?: number) =>
    withLoneEnd(elected, only({ 2: { epoch: 5, claimsSet: true, maxOffset: 120, confirmOffset: 120, loneSetEpoch } }));
  const lone = saying(elected.syncStateSetEpoch);

  it('is followed by a former member that has all of its log', () => {
    expect(elect(lone, only({ 3: { maxOffset: 119 } })).masterId).toBeUndefined();
    const next = elect(lone, only({ 3: { maxOffset: 120 } }));
    expect(next).toMatchObject({ masterId: 3, syncStateSet: [3], eligible: [2, 1], loneEnd: undefined });
  });

  it('is waited for when it may have written alone, or with a slave', () => {
    const proposal = { masterId: 2, masterEpoch: 5, syncStateSet: [1, 2], syncStateSetEpoch: lone.syncStateSetEpoch };
    const joined = alterSyncStateSet(lone, proposal, only({ 1: {} }));
    for (const set of [saying(undefined), saying(elected.syncStateSetEpoch - 1), joined])
      expect(elect(set, only({ 3: { maxOffset: 120 } })).masterId).toBeUndefined();
  });
});

describe('a replica that lacks the start of the log', () => {
  const late = { minOffset: 50, startsLate: true, electionPriority: 1, claimsSet: true };
  const whole = { minOffset: 0, startsLate: false };

  it.each([
    ['has the start', whole],
    ['does not report its start', {}],
  ])('loses to a replica that %s, even with more unconfirmed bytes', (_, other) => {
    expect(elect(running, only({ 2: { ...late, maxOffset: 110 }, 3: other })).masterId).toBe(3);
  });

  it.each<[string, Record<number, Partial<Heartbeat>>]>([
    ['no other replica runs', { 2: late }],
    ['the others lack it too', { 2: late, 3: { minOffset: 50 } }],
    ['the missing messages have expired', { 2: { ...late, startsLate: false }, 3: whole }],
    ['the other replica lacks confirmed messages', { 2: late, 3: { ...whole, maxOffset: 90 } }],
  ])('is elected when %s', (_, beats) => {
    expect(elect(running, only(beats)).masterId).toBe(2);
    expect(designate({ ...running, masterId: undefined }, 2, only(beats)).masterId).toBe(2);
  });

  it('does not win because its heartbeat is the more recent one', () => {
    const table = heard({ 2: late, 3: { ...whole, maxOffset: 90 } }, 60_000);
    const vacant = elect(running, table.of('b', 60_000));
    expect(vacant.masterId).toBeUndefined();
    expect(elect(vacant, heard({ 3: whole }, 60_200, table).of('b', 60_200)).masterId).toBe(3);
  });

  it('replaces a master that has reported an empty log only in a takeover, because that report may be out of date', () => {
    const liveness = only({ 1: { ...whole, epoch: 0, maxOffset: 0 }, 2: late });
    expect(designate(running, 2, liveness, true).masterId).toBe(2);
    expect(() => designate(running, 2, liveness)).toThrow('which broker 1 still has');
  });

  it.each([1, undefined])('is refused to an operator while the master is %s', (masterId) => {
    expect(() => designate({ ...running, masterId }, 2, only({ 1: whole, 2: late }))).toThrow('before offset 50, which broker 1 still has');
  });
});
