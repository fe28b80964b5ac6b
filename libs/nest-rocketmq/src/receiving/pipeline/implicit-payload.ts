import type { ExternalContextCreator } from '@nestjs/core';
import { PARAM_METADATA, PAYLOAD } from './message-params.js';

/** Nest's own key is left alone, because other code that wraps the method reads it too. */
const IMPLICIT_PARAMS = 'nest-rocketmq:implicit-params';

/**
 * Nest runs the pipes of a provider only on decorated parameters. If the method has none, this makes the creator treat the first one as
 * `@Payload()`, as Nest does on controllers.
 * @returns the creator and the metadata key to use for the method
 */
export function withImplicitPayload(
  creator: ExternalContextCreator,
  { constructor }: object,
  methodName: string,
): readonly [ExternalContextCreator, string] {
  if (Reflect.hasMetadata(PARAM_METADATA, constructor, methodName)) return [creator, PARAM_METADATA];
  Reflect.defineMetadata(IMPLICIT_PARAMS, { [`${PAYLOAD}:0`]: { index: 0, pipes: [] } }, constructor, methodName);
  const derived = Object.create(creator) as ExternalContextCreator;
  derived.createPipesFn = (pipes, params) => {
    const applyPipes = pipes.length === 0 ? null : creator.createPipesFn(pipes, params);
    if (applyPipes === null) return null;
    return (args: unknown[], ...given: unknown[]) => {
      // The context remains the second argument, but a pipe that was written for the payload must not see it.
      args[1] = given[1];
      return applyPipes(args, ...given);
    };
  };
  return [derived, IMPLICIT_PARAMS];
}
