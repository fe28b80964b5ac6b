// Takes the place of the service to which @nestjs/observe reports, so that no report leaves the machine.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';

export async function startCollector() {
  let reports = '';
  const server = createServer((request, response) => {
    buffer(request).then(
      (body) => {
        reports += gunzipSync(body);
        response.end('{}');
        server.emit('report');
      },
      // An application may stop in the middle of a report.
      () => response.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    /** Waits for a report that contains the text, as long as the terminal of the application is running. */
    async receives(text, terminal) {
      while (!reports.includes(text)) {
        const isRunning = await Promise.race([once(server, 'report').then(() => true), terminal.exitCode.then(() => false)]);
        assert.ok(isRunning, `Observe has not reported ${text}:\n${reports}`);
      }
    },
    stop: () => server.close().closeAllConnections(),
  };
}
