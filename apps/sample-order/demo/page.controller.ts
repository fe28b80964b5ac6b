import { Controller, Get, Header, Inject, Post, Sse, UseGuards } from '@nestjs/common';
import { readFile } from 'node:fs/promises';
import { map } from 'rxjs';
import { AuditService } from '../src/audit/audit.service.js';
import { OrdersRepository } from '../src/orders/orders.repository.js';
import { CountingOrdersRepository } from './counting-orders.repository.js';
import { DeliveryFeed } from './delivery-feed.js';
import { LocalGuard } from './local.guard.js';

// This file runs from `dist/demo`, or from `demo` in the tests.
const root = new URL(import.meta.url.endsWith('.ts') ? '..' : '../..', import.meta.url);
const packageFile = (path: string) => readFile(new URL(path, root), 'utf8');

const LISTED_ORDERS = 10;

@Controller()
@UseGuards(LocalGuard)
export class PageController {
  constructor(
    private readonly feed: DeliveryFeed,
    private readonly audits: AuditService,
    @Inject(OrdersRepository) private readonly orders: CountingOrdersRepository,
  ) {}

  @Get('demo/orders')
  latestOrders() {
    return this.orders.latestIds(LISTED_ORDERS);
  }

  @Get('demo/audit')
  latestAudit() {
    return this.audits.latest;
  }

  @Post('demo/audit')
  audit() {
    return this.audits.run();
  }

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

  @Get('demo/language.js')
  @Header('Content-Type', 'text/javascript')
  language() {
    return packageFile('dist/web/language.js');
  }
}
