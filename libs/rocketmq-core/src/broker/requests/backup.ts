import { RequestRejected } from '../../base/index.js';
import { BackupManifest, BeginBackup, EndBackup, need, ReadBackup, ResponseCode, type Command } from '../../protocol/index.js';
import type { Request } from '../../remoting/index.js';
import { serve, type RequestParts, type Requests } from './serve.js';
import { anyBroker } from './served-by.js';
import { actsAsSuper, superUserOf } from './users.js';

type Parts = Pick<RequestParts, 'backups' | 'config' | 'users'>;

/** A backup has every message and password, so no policy can grant it. */
function backupsFor(request: Request<Command>, parts: Parts): Parts['backups'] {
  if (!actsAsSuper(request, parts)) throw new RequestRejected(ResponseCode.NO_PERMISSION, 'only a super user may take a backup');
  return parts.backups;
}

export const backupRequests = {
  BeginBackup: serve(BeginBackup, 'admin', anyBroker, async (request, parts: Parts) => {
    const manifest = await backupsFor(request, parts).begin(superUserOf(request, parts)?.password, request.header.allowStale === true);
    request.subject = { logStart: manifest.logStart, logEnd: manifest.logEnd };
    return { code: ResponseCode.SUCCESS, body: BackupManifest.encode(manifest) };
  }),

  ReadBackup: serve(ReadBackup, 'admin', anyBroker, async (request, parts: Parts) => {
    const { header } = request;
    const body = await backupsFor(request, parts).read(need(header, 'backupId'), header.table, need(header, 'position'));
    return { code: ResponseCode.SUCCESS, body };
  }),

  EndBackup: serve(EndBackup, 'admin', anyBroker, (request, parts: Parts) => {
    backupsFor(request, parts).end(need(request.header, 'backupId'));
    return { code: ResponseCode.SUCCESS };
  }),
} satisfies Requests<keyof Parts>;
