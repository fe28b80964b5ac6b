// Writes docs/api from the doc comments of the exports: one page for each entry point of the libraries. The packages of a release contain these pages, so
// run this before you pack one.
// Usage: node tools/site/api-docs.mjs
import { publicEntries } from '../checks/public-names.mjs';
import { writeApiPages } from './api-pages.mjs';

const entries = publicEntries('.').filter(({ name }) => !/^rocketmq-(console|grpc)/.test(name));
await writeApiPages(entries, { out: 'docs/api' });
