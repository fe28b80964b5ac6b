import { printSettings } from '../../base/index.js';
import { encodeDataVersion, initialDataVersion, nextDataVersion, type DataVersion } from '../../protocol/index.js';
import { brokerSettings, type BrokerConfig } from './broker-config.js';
import { withStatedPullLimit } from './stated-settings.js';

/** The settings of a running broker, and changes to them. */
export class LiveSettings {
  private version: DataVersion = initialDataVersion;

  /** @param values changed in place: parts that read it at each use see the new values */
  constructor(
    private readonly values: BrokerConfig,
    private readonly now: () => number,
    private readonly onChange: (keys: readonly string[]) => void,
  ) {}

  get versionText(): string {
    return encodeDataVersion(this.version).toString();
  }

  rows(): ReadonlyMap<string, string> {
    return new Map(printSettings(brokerSettings, this.values));
  }

  changeable(): string[] {
    return Object.entries(brokerSettings).flatMap(([key, row]) => (row.changeable === true ? key : []));
  }

  /**
   * Changes all given settings, or none if one is refused. Only settings declared as changeable can change.
   * @returns the reason for a refusal; undefined after success
   */
  change(wanted: ReadonlyMap<string, string>): string | undefined {
    const accepted = new Map<string, unknown>();
    for (const [key, text] of wanted) {
      const row = Object.hasOwn(brokerSettings, key) ? brokerSettings[key as keyof typeof brokerSettings] : undefined;
      if (row?.changeable !== true) return `setting ${JSON.stringify(key.slice(0, 100))} cannot be changed while the broker is running`;
      const value = row.parse(text.trim()) as unknown;
      if (value === undefined) return `setting ${key}: expected ${row.accepts}`;
      const doubt = row.doubt?.(text.trim());
      if (doubt !== undefined) return `setting ${key}: ${doubt}`;
      accepted.set(key, value);
    }
    if (accepted.size === 0) return undefined;
    const changes = withStatedPullLimit(Object.fromEntries(accepted));
    Object.assign(this.values, changes);
    this.version = nextDataVersion(this.version, this.now());
    this.onChange(Object.keys(changes));
    return undefined;
  }
}
