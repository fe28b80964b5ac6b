import { ChangeLog, type ServerAccess } from '../auth/index.js';
import { assert, defaultsOf, OperationFailed, RequestRejected } from '../base/index.js';
import { ResponseCode } from '../protocol/index.js';
import {
  isLoopback,
  Lanes,
  type Network,
  type Refusal,
  RemotingClient,
  RemotingServer,
  type TlsClient,
  type TlsServer,
} from '../remoting/index.js';
import type { Clock, FileSystem, Logger, Loop, Random } from '../runtime/index.js';
import { type ControllerConfig, controllerSettings } from './config.js';
import { Coordinator } from './coordinator.js';
import { electionLoop } from './election-loop.js';
import { groupRequests } from './group-requests.js';
import { addressOf, type Group, groupOf, type Member } from './group/members.js';
import { PeerLinks } from './group/peer-links.js';
import { RaftLoop } from './group/raft-loop.js';
import { type ReplicaSets, StateFile } from './group/state-file.js';
import type { DurableState } from './raft/durable-state.js';
import { Register } from './raft/register.js';
import { controllerLanes, type ControllerParts } from './serve.js';
import { setRequests } from './set-requests.js';
import { HeartbeatTable } from './sets/heartbeat-table.js';
import { type ControllerStatus, statusOf } from './status.js';

export interface ControllerOptions {
  /** What is missing has the default of `controllerSettings`; `bindAddress`: 127.0.0.1. */
  readonly config: Partial<ControllerConfig> & { readonly bindAddress?: string };
  readonly clock: Clock;
  readonly random: Random;
  readonly files: FileSystem;
  readonly logger: Logger;
  readonly network?: Network | undefined;
  /** Users, certificates and refusal log of the server that hosts the controller. */
  readonly access?: ServerAccess;
  readonly tls?: { readonly server: TlsServer; readonly client: TlsClient | undefined };
  readonly onRefusal?: (refusal: Refusal) => void;
}

/** Elects the masters of replica sets and records which replicas are in sync. A group of controllers works while a majority of it does. */
export class Controller {
  private readonly config: ControllerConfig & { readonly bindAddress: string };
  private readonly group: Group;
  private readonly file: StateFile;
  private readonly client: RemotingClient;
  private self: Member;
  private running: { readonly parts: ControllerParts; readonly server: RemotingServer; readonly elections: Loop } | undefined;

  /** @throws OperationFailed `refused` when the settings allow no controller */
  constructor(private readonly options: ControllerOptions) {
    const { clock, files, logger, network, access, tls } = options;
    const config = (this.config = { ...defaultsOf(controllerSettings), bindAddress: '127.0.0.1', ...options.config });
    this.group = groupOf(config.controllerDLegerGroup, config.controllerDLegerPeers, config.controllerDLegerSelfId);
    this.self = this.group.self;
    const problem = this.settingsProblem();
    if (problem !== undefined) throw new OperationFailed('refused', problem);
    this.file = new StateFile(files, config.controllerStorePath, this.group);
    this.client = new RemotingClient({ clock, logger, network, hooks: access?.signing, tls: tls?.client });
  }

  /** `host:port`; valid after `start`. */
  get address(): string {
    return addressOf(this.self);
  }

  get hasLeader(): boolean {
    return this.running?.parts.register.leader !== undefined;
  }

  /** Does not wait for the other controllers. @throws OperationFailed, Corruption; `stop` then releases what was opened */
  async start(): Promise<void> {
    assert(this.running === undefined, 'a controller can be started only once');
    const parts = this.buildParts(await this.file.open());
    const elections = electionLoop({ ...parts, periodMs: this.config.scanInactiveMasterInterval });
    const server = this.buildServer(parts, elections);
    this.running = { parts, server, elections };
    this.self = { ...this.self, port: (await server.start()).port };
    await parts.register.start();
    elections.start();
    this.options.logger.log('info', 'controller started', { id: this.self.id, address: this.address, group: this.group.membership });
  }

  /** Idempotent. */
  async stop(deadlineMs: number): Promise<void> {
    const { parts, server, elections } = this.running ?? {};
    // Before the connections close, which would count as the death of every broker.
    await Promise.all([elections?.stop(), parts?.register.stop()]);
    await Promise.all([server?.stop(deadlineMs), this.client.close(deadlineMs)]);
    this.file.close();
  }

  /** @returns undefined before the start */
  status(): ControllerStatus | undefined {
    return this.running && statusOf(this.running.parts);
  }

  private settingsProblem(): string | undefined {
    const { controllerStorePath, bindAddress } = this.config;
    const { access } = this.options;
    if (controllerStorePath === '') return 'a controller requires controllerStorePath, the folder in which it stores its state';
    if (access?.check !== undefined && access.signing.length === 0)
      return 'with authenticationEnabled=true, a controller requires innerClientAuthenticationCredentials, which must be the same on all servers';
    if (isLoopback(bindAddress) && !isLoopback(this.self.host.replace(/^\[|\]$/g, '')))
      return `the controller cannot be reached at ${this.address}, because bindAddress=${bindAddress} is a loopback address`;
    return undefined;
  }

  private buildParts(state: DurableState<ReplicaSets>): ControllerParts {
    const { config, group, client, file } = this;
    const { clock, random, logger } = this.options;
    const links = new PeerLinks(group, client, logger);
    const register = new RaftLoop({
      register: new Register({ id: group.self.id, members: group.members.map(({ id }) => id), state, random }),
      save: (next) => file.save(next),
      send: (message) => links.send(message),
      clock,
      logger,
    });
    const heartbeats = new HeartbeatTable(clock.monotonic());
    const coordinator = new Coordinator({ register, heartbeats, client, clock, logger });
    const members = () => group.members.map((member) => (member === group.self ? this.self : member));
    return { config, members, links, register, coordinator, heartbeats, clock, logger };
  }

  private buildServer(parts: ControllerParts, elections: Loop): RemotingServer {
    const { clock, logger, network, access, tls, onRefusal } = this.options;
    const changes = new ChangeLog(clock, logger);
    return new RemotingServer({
      host: this.config.bindAddress,
      port: this.self.port,
      portSetting: 'controllerDLegerPeers',
      clock,
      logger,
      network,
      routes: [...groupRequests, ...setRequests].map((row) => changes.watch(row(parts))),
      lanes: new Lanes(controllerLanes(this.config)),
      hooks: access?.check === undefined ? [] : [access.check, { before: ({ user }) => assertSuperUser(access, user) }],
      newcomers: access?.newcomers,
      onRefusal,
      tls: tls?.server,
      connected: (peer) => peer.onClose(() => elections.kick()),
    });
  }
}

/** Applications have no business here, and a forged heartbeat or set loses messages: neither policies nor whitelists open this port. */
function assertSuperUser({ users }: ServerAccess, user: string | undefined): void {
  if (user !== undefined && users.table.find(user)?.userType === 'Super') return;
  throw new RequestRejected(
    ResponseCode.NO_PERMISSION,
    'a controller accepts requests only from super users, such as the user in innerClientAuthenticationCredentials',
  );
}
