import { TransactionRunner } from '../../src/database/sql/runner/transaction-runner.js';
import { Telemetry } from '../kit/telemetry.js';

describe('the statements of background work', () => {
  let telemetry: Telemetry;
  beforeEach(() => {
    telemetry = Telemetry.start();
  });
  afterEach(() => telemetry.stop());

  const instrumented = (name: string) => telemetry.inSpan(name, () => Promise.resolve());
  const runner = new TransactionRunner<void>({
    dialect: 'postgres',
    transaction: (work) =>
      instrumented('BEGIN')
        .then(work)
        .finally(() => instrumented('COMMIT')),
    query: (_transaction, text) => instrumented(text),
  });
  const relay = () => runner.maintain((query) => query('SELECT').then(() => instrumented('send')));
  const spans = () => telemetry.spans.items.map(({ name }) => name);

  it('start no traces, while the sends between them do', async () => {
    await relay();
    expect(spans()).toEqual(['send']);
  });

  it('remain visible in the trace of a caller', async () => {
    await telemetry.inSpan('request', relay);
    expect(spans()).toEqual(['BEGIN', 'SELECT', 'send', 'COMMIT', 'request']);
  });
});
