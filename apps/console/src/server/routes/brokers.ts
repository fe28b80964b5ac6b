import { rethrowAsInputError } from '../api-error.js';
import type { Handlers } from './handlers.js';

const sorted = (rows: ReadonlyMap<string, string>) => [...rows].sort(([a], [b]) => a.localeCompare(b));

export const brokerHandlers = {
  'GET overview': async (_, { brokers }) => ({ brokers: await brokers.rows() }),

  'GET rates': ({ address }, { brokers }) => brokers.rates(address),

  async 'GET settings'({ address }, { admin, brokers }) {
    await brokers.assertRegistered(address);
    const [settings, status] = await Promise.all([admin.cluster.settings(address), admin.cluster.runtimeInfo(address)]);
    const changeable = settings.get('updateBrokerConfigEnable') === 'false' ? [] : await admin.cluster.changeableSettings(address);
    return { settings: sorted(settings), changeable, status: sorted(status) };
  },

  async 'PUT setting'({ address, name, value }, { admin, brokers }) {
    await brokers.assertRegistered(address);
    await admin.cluster.updateBrokerConfig(address, { [name]: value }).catch(rethrowAsInputError);
  },
} satisfies Partial<Handlers>;
