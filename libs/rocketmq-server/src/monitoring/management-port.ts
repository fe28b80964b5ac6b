import { messageOf } from 'rocketmq-core/internal/base';
import type { Logger } from 'rocketmq-core/internal/runtime';
import type { managementCertificate } from 'rocketmq-core/internal/service';
import type { MayRead } from './login.js';

/** As on the other ports. Node's default is two minutes. */
const HANDSHAKE_MS = 10_000;

export interface ManagementOptions {
  readonly managementAddress: string;
  readonly managementPort: number;
  /** Comma-separated names that the Host header may have on a loopback address, besides localhost and IP addresses. */
  readonly managementAllowedHosts?: string;
  /** Whether any free port will do when this one is taken, because the operator has not chosen it. */
  readonly isPortDefault?: boolean;
  readonly logger: Logger;
  /** Decides who may read more than the health. Undefined: any client. */
  readonly mayRead?: MayRead | undefined;
  /** For HTTPS. Undefined: HTTP. */
  readonly certificate?: ReturnType<typeof managementCertificate>;
}

export interface Management {
  readonly url: string;
  close(): Promise<void>;
}

/** @returns undefined for HTTP */
export const httpsOptionsOf = ({ certificate }: ManagementOptions) =>
  certificate && { ...certificate.context, handshakeTimeout: HANDSHAKE_MS };

/**
 * Opens the management port, or a free one in place of a default that is taken.
 * @param listen resolves with the URL of the server
 * @throws Error that names the setting
 */
export async function openPort(
  listen: (port: number) => Promise<string>,
  { managementPort, isPortDefault = false, logger }: ManagementOptions,
): Promise<string> {
  try {
    return await listen(managementPort).catch(async (error: unknown) => {
      if (!isPortDefault || (error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
      const url = await listen(0);
      logger.log('warn', 'managementPort is in use, so a free port was chosen', { taken: managementPort, management: url });
      return url;
    });
  } catch (error) {
    const remedy = 'Set managementPort to a different port, to 0 to pick a free port, or to -1 to disable it';
    throw new Error(`failed to open managementPort=${managementPort}: ${messageOf(error)}. ${remedy}`, { cause: error });
  }
}
