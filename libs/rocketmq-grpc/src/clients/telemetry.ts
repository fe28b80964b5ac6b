import type { Clock, Timer } from 'rocketmq-core/internal/runtime';
import type { Call } from '../server/call.js';
import type { Codec } from '../wire/codec.js';
import type { Decoded, Encodable } from '../wire/schema.js';
import { OK } from '../wire/status.js';

/** Less than a broker waits for the answer of a client. */
const ANSWER_MS = 8000;
const REPEAT_SETTINGS_MS = 200;

type Reply = Decoded<'TelemetryCommand'>;

/** The stream on which the gateway sends commands to one client. */
export class Telemetry {
  /** As they were sent last. */
  settings: Encodable<'Settings'> | undefined;
  private call: Call | undefined;
  private isLoggedIn: (() => boolean) | undefined;
  private readonly questions = new Map<string, (reply: Reply | undefined) => void>();
  private questionCount = 0;
  private repetition: Timer | undefined;

  /** @param onEnd called when a stream has closed */
  constructor(
    private readonly codec: Codec,
    private readonly clock: Clock,
    private readonly onEnd: () => void,
  ) {}

  get isOpen(): boolean {
    return this.call?.isOver === false;
  }

  /** Answers the settings of the client. Further commands take the same stream. */
  open(call: Call, settings: Encodable<'Settings'>, isLoggedIn: () => boolean): void {
    if (call !== this.call) void call.closed.then(this.onEnd);
    this.call = call;
    this.isLoggedIn = isLoggedIn;
    this.settings = settings;
    this.send({ settings });
  }

  send(command: Encodable<'TelemetryCommand'>): void {
    if (this.isLoggedIn?.() === false) this.call?.end(undefined);
    else this.call?.write(this.codec.encode('TelemetryCommand', [{ status: OK, ...command }]));
  }

  /** Node's SDK begins to wait for its settings after its last route, and waits for ever if they came before. */
  repeatSettingsSoon(): void {
    this.repetition?.cancel();
    this.repetition = this.clock.after(REPEAT_SETTINGS_MS, () => this.send({ settings: this.settings }));
  }

  /** @returns undefined when the client does not reply */
  async ask(commandOf: (nonce: string) => Encodable<'TelemetryCommand'>): Promise<Reply | undefined> {
    if (!this.isOpen) return undefined;
    const nonce = String(++this.questionCount);
    const reply = Promise.withResolvers<Reply | undefined>();
    this.send(commandOf(nonce));
    this.questions.set(nonce, (value) => reply.resolve(value));
    const timer = this.clock.after(ANSWER_MS, () => reply.resolve(undefined), 'timeout');
    return reply.promise.finally(() => {
      timer.cancel();
      this.questions.delete(nonce);
    });
  }

  replied(reply: Reply): void {
    // Node's SDK refuses to verify a message by sending the command back.
    const nonce = (reply.threadStackTrace ?? reply.verifyMessageResult ?? reply.verifyMessageCommand)?.nonce;
    this.questions.get(nonce ?? '')?.(reply);
  }

  /** Leaves the stream open: an SDK would open another one, even during its shutdown. */
  close(): void {
    this.call = undefined;
    this.repetition?.cancel();
    for (const resolve of this.questions.values()) resolve(undefined);
  }
}
