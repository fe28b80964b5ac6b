// A check is a question from a responder to a requester. It travels as a reply, which the requester accepts or rejects. Every broker reports that
// result to the sender, so checks also work through Apache's brokers.

/** The right of one delivery to handle a request for its group. */
export interface RequestClaim {
  readonly deliveryId: string;
  /** A delivery with a higher rank takes the claim over, because the earlier one has failed. */
  readonly rank: number;
}

/** `wait` asks whether the requester is still waiting for replies. */
export type RequestCheck = { readonly kind: 'wait' } | ({ readonly kind: 'claim' | 'release' } & RequestClaim);

/** A requester records that a group has no value for it under the group's name with this suffix. A real name cannot contain a colon. */
export const ABSTAINED = ':abstained';

export const printCheck = (check: RequestCheck): string =>
  check.kind === 'wait' ? check.kind : `${check.kind} ${check.rank} ${check.deliveryId}`;

export function parseCheck(text = ''): RequestCheck {
  const [kind, rank, ...id] = text.split(' ');
  return kind === 'claim' || kind === 'release' ? { kind, rank: Number(rank), deliveryId: id.join(' ') } : { kind: 'wait' };
}
