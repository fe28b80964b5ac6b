import type { CallState } from '../../listener/call-state.js';

const DATE_METHOD =
  /\.(getTime|get(UTC)?(FullYear|Month|Date|Day|Hours|Minutes)|to(ISO|UTC|Date|LocaleDate|LocaleTime)String) is not a function/;
/** The methods of the contexts of Nest's other transports. */
const CONTEXT_METHOD = /\.get(ChannelRef|Partition|Consumer|Producer|Heartbeat|Subject|Headers|Channel|Packet|SocketRef) is not a function/;

/** The likely cause of a TypeError in code that was written for HTTP, for another transport, or for a payload that is not encoded. */
export function failureHint({ stage, caught, failure }: CallState, error: Error | undefined): string | undefined {
  if (error?.name !== 'TypeError') return undefined;
  if (DATE_METHOD.test(error.message))
    return 'A Date in a JSON payload arrives as a string: convert it, for example with z.coerce.date() in a typed topic';
  // Errors of the method and its pipes are recorded as `failure`.
  if (caught !== undefined && failure === undefined && stage !== undefined && stage !== 'unknown')
    return "A guard or interceptor threw this error. If it is meant for HTTP requests, skip its work unless context.getType() is 'http'";
  return CONTEXT_METHOD.test(error.message)
    ? '@Ctx() provides a RocketMQContext: read the message with getMessage() or getMetadata(), and acknowledge it by returning'
    : undefined;
}
