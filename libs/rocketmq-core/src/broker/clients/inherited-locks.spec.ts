import { ASSURANCE_LIFE_MS, InheritedLocks } from './inherited-locks.js';

function assuredInEpoch3(): InheritedLocks {
  const locks = new InheritedLocks();
  locks.learn(3, true);
  locks.assured(3, 0);
  return locks;
}

describe('InheritedLocks', () => {
  it('are complete for the next master while the assurance lasts', () => {
    const locks = assuredInEpoch3();
    expect([ASSURANCE_LIFE_MS, ASSURANCE_LIFE_MS + 1].map((nowMs) => locks.areCompleteFor(4, nowMs))).toEqual([true, false]);
  });

  it('outlast an epoch only if it is known to have had no master', () => {
    const locks = assuredInEpoch3();
    expect(locks.areCompleteFor(5, 0)).toBe(false);
    locks.learn(4, false);
    expect([5, 6].map((epoch) => locks.areCompleteFor(epoch, 0))).toEqual([true, false]);
  });

  it('need a new assurance after a new connection, from the present master', () => {
    const locks = assuredInEpoch3();
    locks.doubt();
    expect(locks.areCompleteFor(4, 0)).toBe(false);
    locks.learn(4, true);
    locks.assured(3, 0);
    expect(locks.areCompleteFor(4, 0)).toBe(false);
  });

  it('stay complete at a master that is elected again after a vacancy of any length', () => {
    const locks = new InheritedLocks();
    locks.learn(4, false);
    locks.led(3);
    expect(locks.areCompleteFor(5, 10 * ASSURANCE_LIFE_MS)).toBe(true);
  });
});
