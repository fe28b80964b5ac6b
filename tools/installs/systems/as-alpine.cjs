// The loaders of native packages recognize Alpine by these two files, which belong to Debian on the machine of the check.
const fs = require('node:fs');

const { existsSync, readFileSync } = fs;
fs.existsSync = (path) => path === '/etc/alpine-release' || existsSync(path);
fs.readFileSync = (path, options) => (path === '/usr/bin/ldd' ? 'musl' : readFileSync(path, options));
