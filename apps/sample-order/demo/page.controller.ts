import { Controller, Get, Header, Sse, UseGuards } from '@nestjs/common';
import { readFile } from 'node:fs/promises';
import { map } from 'rxjs';
import { DeliveryFeed } from './delivery-feed.js';
import { LocalGuard } from './local.guard.js';

// This file runs from `dist/demo`, or from `demo` in the tests.
const root = new URL(import.meta.url.endsWith('.ts') ? '..' : '../..', import.meta.url);
const packageFile = (path: string) => readFile(new URL(path, root), 'utf8');

@Controller()
@UseGuards(LocalGuard)
export class PageController {
  constructor(private readonly feed: DeliveryFeed) {}

  @Sse('demo/events')
  events() {
    return this.feed.events.pipe(map((data) => ({ data })));
  }

  @Get()
  @Header('Content-Security-Policy', "default-src 'self'; img-src data:; frame-ancestors 'none'")
  page() {
    return packageFile('web/index.html');
  }

  @Get('demo/page.css')
  @Header('Content-Type', 'text/css')
  style() {
    return packageFile('web/page.css');
  }

  @Get('demo/page.js')
  @Header('Content-Type', 'text/javascript')
  script() {
    return packageFile('dist/web/page.js');
  }
}
