import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { moduleDefaults } from '../../../../tools/capture-release/client-defaults.mjs';
import { lastRelease, releasedJson } from '../../../../tools/capture-release/releases.mjs';
import { unannouncedBreaks } from '../../../../tools/capture-release/upgrade-steps.mjs';
import * as nest from '../../src/index.js';
import * as testing from '../../testing/index.js';

const release = lastRelease();

it(`the module and its listeners have the defaults of ${release}, except where the changelog has an upgrade step`, async () => {
  Logger.overrideLogger(false);
  const today = await moduleDefaults({ ...nest, ...testing, NestFactory });
  expect(unannouncedBreaks(releasedJson(release, 'settings/module.json'), today)).toEqual([]);
});
