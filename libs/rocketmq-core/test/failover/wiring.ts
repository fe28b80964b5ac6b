export type Ports = Readonly<Record<'broker' | 'nameServer' | 'controller', number>>;

/** The place of one machine in a network. */
export interface Attachment {
  readonly host: string;
  readonly ports: Ports;
  /** The command that runs a program on this machine, if it needs one. */
  readonly launcher: readonly string[];
  /** The ports to dial instead of the ports of other machines. */
  readonly relayPorts: Readonly<Record<number, number>>;
  /** Stops all traffic to and from the other machines, without an error on either side. Clients still reach the machine. */
  cut(): unknown;
  heal(): unknown;
}

/** The network between the machines of a cluster. */
export interface Wiring {
  /** Adds a machine. Add all before the first one starts. */
  attach(): Promise<Attachment>;
  close(): unknown;
}
