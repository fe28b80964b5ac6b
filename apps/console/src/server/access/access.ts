import type { ParsedInput, SessionInfo } from '../../api/index.js';
import { ApiError } from '../api-error.js';
import { ClusterView } from '../cluster/cluster-view.js';
import { ReadCache } from '../cluster/read-cache.js';
import type { ConsoleSettings } from '../options.js';
import { hasLogin, verifyLogin } from './login-check.js';
import { LoginThrottle } from './login-throttle.js';
import { Sessions, type Viewer } from './sessions.js';

/** How long the finding about a cluster's login holds. A cluster logs each anonymous request that it refuses, so that finding is final. */
const findingTtlMs = { login: Infinity, open: 30_000, unreachable: 2000 };

const REMEDIES = `In a Nest application, add a guard (during development, LoopbackGuard allows requests from this machine):

  RocketMQConsoleModule.forRoot({
    connection: { namesrvAddr: '...' },
    guard: AdminGuard,
  })

Alternatively, enable authentication in broker.conf so that you can log in as a cluster user:

  authenticationEnabled=true
  authorizationEnabled=true
  initAuthenticationUser={"username":"admin","password":"..."}

If the console is protected in some other way, start it with --allowAnonymous, or pass guarded: true to createConsole.`;

/** Decides who may use the console, and as which user of the cluster. */
export class Access {
  private readonly shared: ClusterView;
  private readonly sessions: Sessions;
  private readonly throttle: LoginThrottle;
  private readonly findings: ReadCache;
  private isClosed = false;

  constructor(private readonly settings: ConsoleSettings) {
    this.shared = new ClusterView(settings.connection, settings.clock);
    this.sessions = new Sessions(settings);
    this.throttle = new LoginThrottle(settings.clock);
    this.findings = new ReadCache(settings.clock);
  }

  /** @throws ApiError unless the console runs, and a guard or a login protects it */
  async assertServing(): Promise<void> {
    if (this.isClosed) throw new ApiError('shutting-down', 'the console is shutting down');
    if (this.settings.guarded) return;
    const finding = await this.probe();
    if (finding === 'login') return;
    const reason = finding === 'open' ? 'does not use authentication' : 'is not responding, so logins cannot be verified';
    throw new ApiError(
      'unprotected',
      `The RocketMQ console is rejecting all requests because it has no guard and the cluster ${reason}.\n\n${REMEDIES}`,
    );
  }

  async sessionInfo(token: string): Promise<SessionInfo> {
    const loginRequired = await this.isLoginRequired();
    const viewer = loginRequired ? this.sessions.find(token) : { view: this.shared };
    return {
      loginRequired,
      username: viewer?.username,
      readOnly: this.settings.readOnly,
      nameServers: viewer?.view.client.namesrvAddresses ?? [],
    };
  }

  async viewerOf(token: string): Promise<Viewer> {
    const viewer = (await this.isLoginRequired()) ? this.sessions.find(token) : { view: this.shared };
    if (viewer === undefined) throw new ApiError('login-required', 'authentication is required: log in as a cluster user');
    return viewer;
  }

  /** @param address of the browser @returns the token of the new session */
  async login(input: ParsedInput<'POST session'>, address: string): Promise<string> {
    if (!(await this.isLoginRequired())) throw new ApiError('unsupported', 'login is not enabled for this console');
    const { connection, logger } = this.settings;
    // The client trims both keys, so spaces must not make another account or escape the throttle.
    const username = input.username.trim();
    const credentials = { accessKey: username, secretKey: input.password.trim() };
    if (!(await this.throttle.attempt(address, username, () => verifyLogin(connection, credentials)))) {
      logger.log('warn', 'login failed', { address });
      throw new ApiError('login-failed', 'the username or password is incorrect');
    }
    logger.log('info', 'login', { username, address });
    return this.sessions.open(credentials);
  }

  logout(token: string): void {
    this.sessions.end(token);
  }

  /** The views that viewers can reach, after closing the others. */
  async activeViews(): Promise<readonly ClusterView[]> {
    await this.sessions.sweep();
    return (await this.isLoginRequired()) ? this.sessions.views : [this.shared];
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all([this.shared.close(), this.sessions.close()]);
  }

  private async isLoginRequired(): Promise<boolean> {
    const { guarded, connection } = this.settings;
    return !guarded || (connection.credentials === undefined && (await this.probe()) === 'login');
  }

  private probe(): Promise<keyof typeof findingTtlMs> {
    const ask = async () => {
      try {
        return (await hasLogin(this.settings.connection)) ? 'login' : 'open';
      } catch {
        return 'unreachable';
      }
    };
    return this.findings.read('login', ask, (finding) => findingTtlMs[finding]);
  }
}
