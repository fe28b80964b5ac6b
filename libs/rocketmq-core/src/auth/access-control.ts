/** As Java: ResourceType, without `Any`, which only policies use. */
export type ResourceType = 'Cluster' | 'Namespace' | 'Topic' | 'Group';

/** As Java: Action. */
export type Action = 'All' | 'Any' | 'Pub' | 'Sub' | 'Create' | 'Update' | 'Delete' | 'Get' | 'List';

/** What a request does with one resource. One of the actions must be allowed. */
export interface Need {
  readonly type: ResourceType;
  readonly name: string;
  readonly actions: readonly Action[];
  /** The handler checks each message of its response, so the request fails only if a policy denies it. */
  readonly isCheckedPerMessage?: boolean;
}

/** A request as it was received. The signature covers its fields and its body. */
export interface SignedRequest {
  readonly code: number;
  readonly version: number;
  readonly ext: ReadonlyMap<string, string>;
  readonly body: Buffer | undefined;
}

/** Decides for a server who a client is and what it may do. Synchronous, because it runs for every request. */
export interface AccessControl {
  /**
   * Checks the signature.
   * @returns the name of the user; undefined when authentication is off, or when the white list has the request code and the signature is missing or
   * wrong
   * @throws RequestRejected with NO_PERMISSION
   */
  authenticate(request: SignedRequest): string | undefined;
  /**
   * @param user as `authenticate` returned it
   * @param sourceIp 4 or 16 bytes
   * @throws RequestRejected with NO_PERMISSION, unless the user may do all of it from this address
   */
  authorize(user: string | undefined, code: number, needs: readonly Need[], sourceIp: Buffer): void;
}
