import { jest } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:https';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { ScriptedProcess } from 'rocketmq-core/internal/testing';
import { runBroker } from '../src/broker-app.js';

describe('a management address with managementHttps=true', () => {
  const folder = mkdtempSync(join(tmpdir(), 'management-https-'));
  const cert = join(folder, 'own.pem');
  const key = join(folder, 'own.key');
  const store = ['--storePathRootDir', folder, '--storePathCommitLog', join(folder, 'commitlog')];
  const flags = [...store, '--listenPort', '0', '--managementPort', '0', '--managementHttps', 'true'];
  beforeAll(() => {
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1';
    execFileSync('openssl', [...request.split(' '), '-out', cert, '-keyout', key], { stdio: 'pipe' });
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const statusOf = (url: string) =>
    new Promise((resolve, reject) => {
      get(url, { ca: readFileSync(cert), agent: false }, (response) => resolve(response.resume().statusCode)).on('error', reject);
    });

  it.each([
    ['its own certificate', ['--managementCertPath', cert, '--managementKeyPath', key]],
    ['that of the broker', ['--tls.server.certPath', cert, '--tls.server.keyPath', key]],
  ])('shows %s', async (_, certificate) => {
    const process = new ScriptedProcess();
    const ended = runBroker(process.door([...flags, ...certificate]));
    const { management } = await process.line('ready');
    expect(management).toMatch(/^https:/);
    expect(await statusOf(`${String(management)}/healthz`)).toBe(200);
    process.signals.emit('SIGTERM');
    expect(await ended).toBe(0);
  });

  it.each([
    // One record with the type and the size of a ClientHello (RFC 8446, section 4).
    ['announces 132 KiB', '1603010006' + '01021000' + '0303'],
    ['never ends', '1603010100'],
  ])('closes a connection whose handshake %s', async (_, hex) => {
    const process = new ScriptedProcess();
    const ended = runBroker(process.door([...flags, '--managementCertPath', cert, '--managementKeyPath', key]));
    const { management } = await process.line('ready');
    // Node limits a handshake with this method. On the timers of the test, its default of two minutes is longer than a test may wait.
    const limit = jest.spyOn(TLSSocket.prototype, 'setTimeout').mockImplementation(function (this: TLSSocket, ms, onTimeout) {
      if (onTimeout !== undefined) setTimeout(onTimeout.bind(this), ms);
      return this;
    });
    const socket = connect(Number(new URL(String(management)).port), '127.0.0.1').resume();
    socket.write(Buffer.from(hex, 'hex'));
    await new Promise((resolve) => socket.on('error', () => undefined).on('close', resolve));
    limit.mockRestore();
    expect(await statusOf(`${String(management)}/healthz`)).toBe(200);
    process.signals.emit('SIGTERM');
    expect(await ended).toBe(0);
  });

  it('does not start without a certificate', async () => {
    const process = new ScriptedProcess();
    expect(await runBroker(process.door(flags))).toBe(1);
    expect(process.stderr).toContain('managementHttps=true requires a certificate: set managementCertPath and managementKeyPath');
  });
});
