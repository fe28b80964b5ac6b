import { ConsoleLogger } from '@nestjs/common';

/** Nest logs a line for each module and each route under these names. */
const wiring: ReadonlySet<unknown> = new Set(['InstanceLoader', 'RoutesResolver', 'RouterExplorer']);

/** Nest's logger without those lines, which would push the addresses and the listeners off the screen. */
export class ServiceLogger extends ConsoleLogger {
  override log(message: unknown, ...rest: unknown[]): void {
    if (!wiring.has(rest.at(-1))) super.log(message, ...rest);
  }
}
