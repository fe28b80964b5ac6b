import { Controller, Get, Header, UseGuards } from '@nestjs/common';
import { readFile } from 'node:fs/promises';
import { LocalGuard } from './local.guard.js';

const packageFile = (path: string) => readFile(new URL(`../../${path}`, import.meta.url), 'utf8');

@Controller()
@UseGuards(LocalGuard)
export class PageController {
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
