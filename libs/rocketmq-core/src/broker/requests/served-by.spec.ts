import { ResponseCode, type Command } from '../../protocol/index.js';
import type { Request } from '../../remoting/index.js';
import { anyBroker, anyBrokerChange, masterHandler, masterOnly, slaveHandler, tableChange, type ServedBy } from './served-by.js';

const { SUCCESS, SYSTEM_BUSY, SYSTEM_ERROR, SERVICE_NOT_AVAILABLE } = ResponseCode;
const handler = () => ({ code: SUCCESS });
const request = {} as Request<Command>;

it.each<[string, ServedBy, number, number]>([
  ['a read', anyBroker, SUCCESS, SUCCESS],
  ['a send', masterOnly(SYSTEM_BUSY), SYSTEM_BUSY, SUCCESS],
  ['a change of a topic', tableChange, SYSTEM_ERROR, SERVICE_NOT_AVAILABLE],
  ['a change of a user', anyBrokerChange, SUCCESS, SERVICE_NOT_AVAILABLE],
  ['a request that changes nothing this time', { ...tableChange, when: () => false }, SUCCESS, SUCCESS],
])('a master serves %s; a slave and a master that is cut off answer as the row says', (_, servedBy, atSlave, whileCutOff) => {
  const role = { isCutOff: false };
  const atMaster = masterHandler(handler, servedBy, role);
  expect(atMaster(request)).toEqual({ code: SUCCESS });
  role.isCutOff = true;
  expect(atMaster(request)).toMatchObject({ code: whileCutOff });
  expect(slaveHandler(handler, servedBy)(request)).toMatchObject({ code: atSlave });
});
