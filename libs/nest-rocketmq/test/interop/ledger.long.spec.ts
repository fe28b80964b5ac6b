import { BALANCED, LEDGER_TIMEOUT_MS, ledgerConf, LOCK_LIVE_MS, runLedger } from '../services/ledger/run-ledger.js';
import { startApache } from './apache-cluster.js';

// Apache checks a new copy of the half message until it has recorded an answer to the last one. So an answer and its record must take
// less than one interval, or the checks never end. As Java: TransactionalMessageServiceImpl.check.
const conf = { ...ledgerConf, transactionCheckInterval: 5000, transactionOpBatchInterval: 100 };

it(
  'books each transfer once and in order under faults, on Apache 5.5.1',
  async () => {
    const startCluster = () => startApache({ conf, jvm: [`-Drocketmq.broker.rebalance.lockMaxLiveTime=${LOCK_LIVE_MS}`] });
    expect(await runLedger('postgres', { startCluster })).toEqual(BALANCED);
  },
  LEDGER_TIMEOUT_MS,
);
