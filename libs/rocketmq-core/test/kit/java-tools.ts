import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { apacheClassPath, compiledClasses } from './java-artifacts.js';
import { JavaHome } from './java-cluster.js';
import { JavaProcess } from './java-process.js';

const endMark = 'end of command';
const commandTimeoutMs = 180_000;

/** Runs all commands of one Apache version's `mqadmin` in one process, because starting Java takes longer than most commands. */
export class JavaTools {
  private last: Promise<unknown> = Promise.resolve();

  private constructor(private readonly java: JavaProcess) {}

  /**
   * @param login signs the requests of the commands
   * @param properties options of the virtual machine
   */
  static async start(
    version: string,
    nameServers: string,
    login?: { readonly accessKey: string; readonly secretKey: string },
    properties: readonly string[] = [],
  ): Promise<JavaTools> {
    const home = new JavaHome();
    // JSON is YAML.
    if (login !== undefined) writeFileSync(join(home.conf, 'tools.yml'), JSON.stringify(login));
    const java = new JavaProcess({
      title: `mqadmin ${version}`,
      mainClass: 'Tools',
      classPath: [home.conf, compiledClasses('tools', 'tools', version), apacheClassPath('tools', version)],
      jvm: [
        `-Drocketmq.home.dir=${home.folder}`,
        `-Drocketmq.namesrv.addr=${nameServers}`,
        `-Dtools.quickShutdown=${version === '5.5.1'}`,
        ...properties,
      ],
      env: { ROCKETMQ_HOME: home.folder },
      homeFolder: home.folder,
    });
    void java.exited.then(() => home.remove());
    await java.line(/^ready/, 180_000);
    return new JavaTools(java);
  }

  /**
   * Runs one command after the other. @returns the output of the command, with its errors
   * @throws Error when it does not end
   */
  run(...args: readonly string[]): Promise<string> {
    const printed = this.last.then(() => this.runNow(args));
    this.last = printed.catch(() => undefined);
    return printed;
  }

  async stop(): Promise<void> {
    this.java.write('quit');
    await this.java.exited;
  }

  private runNow(args: readonly string[]): Promise<string> {
    return new Promise((resolve, reject) => {
      const lines: string[] = [];
      const finish = (settle: () => void): void => {
        clearTimeout(timer);
        forget();
        settle();
      };
      const timer = setTimeout(
        () => finish(() => reject(new Error(`mqadmin ${args.join(' ')} did not end:\n${this.java.output}`))),
        commandTimeoutMs,
      );
      const forget = this.java.onLine((line) => {
        if (line === endMark) finish(() => resolve(lines.join('\n')));
        else lines.push(line);
      });
      this.java.write(args.map(encodeURIComponent).join(' '));
    });
  }
}
