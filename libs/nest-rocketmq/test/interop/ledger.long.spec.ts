import { BALANCED, LEDGER_TIMEOUT_MS, ledgerConf, LOCK_LIVE_MS, runLedger } from '../services/ledger/run-ledger.js';
import { startApache } from './apache-cluster.js';

it(
  'books each transfer once and in order under faults, on Apache 5.5.0',
  async () => {
    const startCluster = () => startApache({ conf: ledgerConf, jvm: [`-Drocketmq.broker.rebalance.lockMaxLiveTime=${LOCK_LIVE_MS}`] });
    expect(await runLedger('postgres', { startCluster })).toEqual(BALANCED);
  },
  LEDGER_TIMEOUT_MS,
);
