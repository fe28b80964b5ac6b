// The folder from which the console serves its page. Until the page has been built, the folder contains a notice.
import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { filesUnder } from './tree.mjs';

export const PAGE = 'apps/console/web';
const SERVED = 'apps/console/dist/web';
export const PAGE_ASSETS = join(SERVED, 'assets');

/** This script is deleted when the notice is replaced. It needs a file, because the console's content security policy forbids inline scripts. */
const RELOAD = `setInterval(() => fetch('reload.js').then(({ status }) => status === 404 && location.reload(), () => undefined), 1000);`;

function writeNotice(body) {
  mkdirSync(SERVED, { recursive: true });
  const head = '<meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>RocketMQ console</title>';
  writeFileSync(join(SERVED, 'index.html'), `<!doctype html><html lang="en">${head}${body}</html>`);
}

export function announceBuild() {
  if (existsSync(PAGE_ASSETS)) return;
  writeNotice(`<h1>The console is still being built</h1>
<p>This happens only at the first start, and the shop already takes orders. This page reloads when the console is ready.</p>
<p lang="zh-CN">控制台仍在构建中。只有首次启动需要构建，商店现在已经可以下单。构建完成后，本页会自动刷新。</p>
<script src="reload.js"></script>`);
  writeFileSync(join(SERVED, 'reload.js'), RELOAD);
}

export function announceFailure() {
  if (existsSync(PAGE_ASSETS)) return;
  writeNotice(`<h1>The console could not be built</h1>
<p>The output of <code>npm start</code> shows the cause. To try again, run <code>npm run build:web</code>, and then reload this page.</p>
<p lang="zh-CN">控制台构建失败，原因见 <code>npm start</code> 的输出。如需重试，请执行 <code>npm run build:web</code>，然后刷新本页。</p>`);
  rmSync(join(SERVED, 'reload.js'), { force: true });
}

/** Replaces the served page with a finished build. The order ensures that a running console never serves an index whose assets are missing. */
export function publishPage(built) {
  cpSync(join(built, 'assets'), PAGE_ASSETS, { recursive: true });
  cpSync(built, SERVED, { recursive: true, filter: (path) => !path.endsWith('assets') });
  for (const file of filesUnder(SERVED)) if (!existsSync(join(built, file.slice(SERVED.length)))) rmSync(file);
}
