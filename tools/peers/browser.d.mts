import type { Browser } from 'playwright-core';

/** Headless Chromium from `CHROMIUM_PATH` or the PATH. It reaches only `localhost` and `127.0.0.1`. */
export function launchBrowser(): Promise<Browser>;
