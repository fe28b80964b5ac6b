// Stands in for two features of Windows that npm needs and Wine 8 lacks.
const { spawnSync } = require('node:child_process');
const { existsSync, promises } = require('node:fs');
const { Socket } = require('node:net');
const { dirname, resolve } = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');

// Without the socket option TCP_KEEPALIVE, every connection that asks for it fails.
Socket.prototype.setKeepAlive = function () {
  return this;
};

// npm links workspaces by junctions. Wine follows links of Linux, and can start a program of Linux but not wait for it.
const { symlink } = promises;
promises.symlink = async (target, path, type) => {
  if (type !== 'junction') return symlink(target, path, type);
  const onLinux = (name) => name.replace(/^Z:/i, '').replaceAll('\\', '/');
  spawnSync('cmd', ['/c', 'start', '/unix', '/bin/ln', '-s', onLinux(resolve(dirname(path), target)), onLinux(resolve(path))], {
    stdio: 'ignore',
  });
  while (!existsSync(path)) await sleep(50);
};
