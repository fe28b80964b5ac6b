import { sharedStorage } from './async-storages.js';

it('keeps the shared storages usable when a test framework deletes the properties of globals', () => {
  const storage = sharedStorage<string>('store');
  expect(Reflect.ownKeys(storage).filter((key) => Reflect.deleteProperty(storage, key))).toEqual([]);
  expect(storage.run('kept', () => storage.getStore())).toBe('kept');
});
