import { strict as assert } from 'node:assert';

/** Reads and writes through a mounted console, and checks that its guard covers every route. */
export async function useConsole(url: string): Promise<void> {
  const statusOf = async (path: string, init?: RequestInit) => {
    const response = await fetch(url + path, { redirect: 'manual', ...init });
    await response.arrayBuffer();
    return response.status;
  };
  assert.equal(await statusOf(''), 302);
  const script = /<script[^>]* src="\.([^"]+)"/.exec(await (await fetch(`${url}/`)).text())?.[1];
  assert.ok(script, `${url}/ is not the page of the console`);
  for (const path of ['/', '/index.html', script, '/api/overview', '/api/group/lag?group=shipping']) {
    assert.equal(await statusOf(path), 200, path);
    assert.equal(await statusOf(path, { headers: { Via: 'proxy' } }), 403, path);
  }
  const headers = { 'X-RocketMQ-Console': '1' };
  const body = JSON.stringify({ topic: 'returns', readQueueNums: 1, writeQueueNums: 1 });
  assert.equal(await statusOf('/api/topic', { method: 'POST', headers: { ...headers, 'Content-Type': 'application/json' }, body }), 204);
  assert.equal(await statusOf('/api/topic?topic=returns', { method: 'DELETE', headers }), 204);
}
