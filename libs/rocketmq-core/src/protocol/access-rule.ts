/** What a request does. As Java: Action, without `All` and `Any`, which only policies have. */
export type RequestAction = 'Pub' | 'Sub' | 'Create' | 'Update' | 'Delete' | 'Get' | 'List';

/** Says that a header field names a resource, or several between separators. As Java: RocketMQResource. */
export interface ResourceMark {
  readonly type: 'Topic' | 'Group' | 'Cluster';
  readonly separator?: string;
}

/** The resources that a body names. */
export interface NamedResources {
  readonly topics?: readonly string[];
  readonly groups?: readonly string[];
}

/** The access control fields of a row. */
export interface AccessOptions {
  /**
   * What the request does with each topic, group and cluster that its header names (fields of the kinds `topic`, `group` and `cluster`), or with the
   * cluster of the server when it names none. The user needs one of them.
   */
  readonly actions: RequestAction | readonly RequestAction[];
  /** For a request whose body names the resources. */
  readonly inBody?: (body: Buffer | undefined) => NamedResources;
  /** For a request that may name no resource and then needs no permission, or whose handler checks to whom the stored message belongs. */
  readonly mayNameNone?: true;
  /** For a request that names a POP retry topic of its `consumerGroup` in place of the popped topic, and reads nothing from it. */
  readonly mayNamePopRetry?: true;
  /** `Sub` suffices as well. Unlike in `actions`, a policy that denies `Sub` does not take away what the other actions allow. */
  readonly isOpenToConsumers?: true;
}

/** What a client must be allowed to do, as the server reads it for each request. */
export interface AccessRule {
  readonly actions: readonly RequestAction[];
  readonly fields: readonly ResourceField[];
  readonly inBody: AccessOptions['inBody'];
  readonly mayNameNone: boolean;
  readonly mayNamePopRetry: boolean;
  readonly isOpenToConsumers: boolean;
}

interface ResourceField {
  readonly name: string;
  readonly mark: ResourceMark;
  readonly optional: boolean;
}

export function accessRuleOf(
  { actions, inBody, mayNameNone, mayNamePopRetry, isOpenToConsumers }: AccessOptions,
  request: Readonly<Record<string, { readonly kind: { readonly resource?: ResourceMark }; readonly optional: boolean }>>,
): AccessRule {
  const fields = Object.entries(request).flatMap(([name, { kind, optional }]) =>
    kind.resource === undefined ? [] : [{ name, mark: kind.resource, optional }],
  );
  return {
    actions: typeof actions === 'string' ? [actions] : actions,
    fields,
    inBody,
    mayNameNone: mayNameNone === true,
    mayNamePopRetry: mayNamePopRetry === true,
    isOpenToConsumers: isOpenToConsumers === true,
  };
}
