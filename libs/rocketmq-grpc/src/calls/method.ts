import type { Clock, Logger } from 'rocketmq-core/internal/runtime';
import { needOfTopic, type Need } from 'rocketmq-core/internal/auth';
import type { GrpcSettings } from 'rocketmq-core/internal/service';
import type { ClientTable } from '../clients/client-table.js';
import type { Client } from '../clients/client.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Call } from '../server/call.js';
import type { Codec } from '../wire/codec.js';
import { groupOf, topicOf } from '../wire/names.js';
import type { Decoded, Encodable, MessageName } from '../wire/schema.js';
import type { Status } from '../wire/status.js';

export interface CallParts {
  readonly settings: GrpcSettings;
  readonly cluster: Cluster;
  readonly clients: ClientTable;
  readonly codec: Codec;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly noteRefusal: (call: Call, status: Status) => void;
}

export interface Caller {
  readonly call: Call;
  readonly client: Client;
}

/** A permission, with the resource as the client has named it. */
export type NamedNeed = Need & { readonly resource: Resource };

/** A row of the service: what a request needs, and what answers it. Both functions may throw a Refusal. */
export interface Method<N extends MessageName> {
  readonly request: N;
  /** The permissions. It also checks the names in the request. */
  needs(request: Decoded<N>): NamedNeed[];
  serve(request: Decoded<N>, caller: Caller, parts: CallParts): Promise<void>;
}

type UnaryName<N = MessageName> = N extends `${infer Name}Request` ? Name : never;
type Response<N extends UnaryName> = Encodable<`${N}Response`> & { readonly status: Status };

/** A method with one response. */
export function unary<N extends UnaryName>(
  name: N,
  needs: (request: Decoded<`${N}Request`>) => NamedNeed[],
  answer: (request: Decoded<`${N}Request`>, caller: Caller, parts: CallParts) => Response<N> | Promise<Response<N>>,
): Method<`${N}Request`> {
  const responseName = `${name}Response` as const;
  return {
    request: `${name}Request`,
    needs,
    async serve(request, caller, parts) {
      const response = await answer(request, caller, parts);
      parts.noteRefusal(caller.call, response.status);
      caller.call.end(parts.codec.encode(responseName, [response]));
    },
  };
}

type Resource = Decoded<'Resource'> | null;

export const onTopic = (topic: Resource | undefined, ...actions: ('Pub' | 'Sub')[]): NamedNeed => ({
  ...needOfTopic(topicOf(topic), actions),
  resource: topic ?? null,
});
export const onGroup = (group: Resource): NamedNeed => ({ type: 'Group', name: groupOf(group), actions: ['Sub'], resource: group });
export const toPublish = ({ topic }: { readonly topic: Resource }): NamedNeed[] => [onTopic(topic, 'Pub')];
export const toConsume = ({ topic, group }: { readonly topic: Resource | undefined; readonly group: Resource }): NamedNeed[] => [
  onTopic(topic, 'Sub'),
  onGroup(group),
];
