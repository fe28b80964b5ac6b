import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { consumerDefaults, producerDefaults } from '../../../tools/capture-release/client-defaults.mjs';
import * as clientOptions from '../src/client/config/client-options.js';
import * as producerOptions from '../src/client/config/producer-options.js';
import * as client from '../src/client/index.js';

const released = resolve(import.meta.dirname, '../../../released');

it.each(readdirSync(released))('consumers have the defaults of %s', (release) => {
  const file = join(released, release, 'settings/consumers.json');
  expect(consumerDefaults(client)).toMatchObject(JSON.parse(readFileSync(file, 'utf8')) as object);
});

it.each(readdirSync(released))('clients and producers have the defaults of %s', (release) => {
  const promised = JSON.parse(readFileSync(join(released, release, 'settings/producers.json'), 'utf8')) as object;
  expect(producerDefaults(clientOptions, producerOptions)).toMatchObject(promised);
});
