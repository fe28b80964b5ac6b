/** An IP address (4 or 16 bytes) and a port. */
export interface HostAddress {
  readonly ip: Buffer;
  readonly port: number;
}

/** A stored message with its position. As Java: MessageExt. */
export interface MessageExt {
  readonly topic: string;
  readonly queueId: number;
  readonly queueOffset: number;
  readonly physicalOffset: number;
  /** Size of the record in bytes. */
  readonly storeSize: number;
  readonly flag: number;
  readonly sysFlag: number;
  readonly bornTimestamp: number;
  readonly bornHost: HostAddress;
  readonly storeTimestamp: number;
  readonly storeHost: HostAddress;
  readonly bodyCrc: number;
  readonly reconsumeTimes: number;
  readonly preparedTransactionOffset: number;
  /** The stored body. It is compressed when the sysFlag says so. */
  readonly body: Buffer;
  /** Size of the stored body in bytes. */
  readonly bodySize: number;
  readonly properties: ReadonlyMap<string, string>;
}

export interface MessageQueue {
  readonly topic: string;
  readonly brokerName: string;
  readonly queueId: number;
}
