import { sharedStorage, storageUsers } from './async-storages.js';

it('keeps the shared storages usable when a test framework deletes the properties of globals', () => {
  const [users, storage, user] = [storageUsers(), sharedStorage<string>('store'), {}];
  users.add(user);
  for (const shared of [users, storage]) expect(Reflect.ownKeys(shared).filter((key) => Reflect.deleteProperty(shared, key))).toEqual([]);
  expect(storage.run('kept', () => storage.getStore())).toBe('kept');
  users.delete(user);
});
