import { ResponseCode, type Command } from '../../protocol/index.js';
import type { Request } from '../../remoting/index.js';
import type { TableChange } from '../roles/role.js';
import { anyBroker, masterHandler, masterOnly, slaveHandler, topicChange, userChange, type ServedBy } from './served-by.js';

const { SUCCESS, SYSTEM_BUSY, SYSTEM_ERROR, SERVICE_NOT_AVAILABLE } = ResponseCode;
const handler = () => ({ code: SUCCESS });
const request = {} as Request<Command>;

it.each<[string, ServedBy, number, number]>([
  ['a read', anyBroker, SUCCESS, SUCCESS],
  ['a send', masterOnly(SYSTEM_BUSY), SYSTEM_BUSY, SUCCESS],
  ['a change of a topic', topicChange, SYSTEM_ERROR, SERVICE_NOT_AVAILABLE],
  ['a change of a user', userChange, SUCCESS, SERVICE_NOT_AVAILABLE],
  ['a request that changes nothing this time', { ...topicChange, when: () => false }, SUCCESS, SUCCESS],
])('a master serves %s; a slave and a master without slaves answer as the row says', async (_, servedBy, atSlave, withoutSlaves) => {
  const role: { changeRefusal?: string } = {};
  const atMaster = masterHandler(handler, servedBy, role);
  expect(await atMaster(request)).toEqual({ code: SUCCESS });
  role.changeRefusal = 'no slave';
  expect(await atMaster(request)).toMatchObject({ code: withoutSlaves });
  expect(slaveHandler(handler, servedBy)(request)).toMatchObject({ code: atSlave });
});

it('a master asks its slaves to confirm only the changes that it has made', async () => {
  const asked: TableChange[] = [];
  const confirmChange = (change: TableChange) => Promise.resolve(void asked.push(change));
  await masterHandler(() => ({ code: SYSTEM_ERROR }), topicChange, { confirmChange })(request);
  await masterHandler(handler, userChange, { confirmChange })(request);
  expect(asked).toEqual([{ tables: ['users'] }]);
});
