// Global interceptors do not apply to providers, because most are written for HTTP. A serializer is not, and it hides fields such as passwords.
import type { NestInterceptor } from '@nestjs/common';
import { filter, map } from 'rxjs';
import { isOutcome, outcomeIn } from '../../listener/outcome.js';
import { copyWithPlainErrors } from '../../topics/json-errors.js';

/** Recognized by name, because Nest 10 and 11 lack the second one. */
const SERIALIZERS = ['ClassSerializerInterceptor', 'StandardSchemaSerializerInterceptor'];

/** Whether a class is one of Nest's serializers, or extends one. */
export const isSerializer = (type: unknown): boolean =>
  typeof type === 'function' && (SERIALIZERS.includes(type.name) || isSerializer(Object.getPrototypeOf(type)));

/** A serializer would turn `Ack` into a reply. The record of the call has the outcomes already. */
export const withoutOutcomes: NestInterceptor = {
  intercept: (_, next) => next.handle().pipe(filter((value: unknown) => !isOutcome(outcomeIn(value) ?? value))),
};

const plainErrors: NestInterceptor = {
  intercept: (_, next) =>
    next.handle().pipe(map((value: unknown) => (outcomeIn(value) === undefined ? copyWithPlainErrors(value) : value))),
};

/** A serializer copies the fields of an error into a plain object, in which the codec would not recognize a statement or a token. */
export const withPlainErrorsForSerializers = (chain: readonly NestInterceptor[]): NestInterceptor[] =>
  chain.flatMap((one) => (isSerializer(one.constructor) ? [one, plainErrors] : one));
