import { escapeName, isPortableName, unescapeName } from '../../runtime/index.js';

/**
 * Gives each topic its own folder name in `consumequeue`. As in Java, that is the name of the topic. On a disk that ignores case, as those of
 * macOS and Windows do, a name is escaped if it is not portable or would lead to the folder of another topic.
 */
export class TopicFolders {
  private readonly byTopic = new Map<string, string>();
  private readonly lowerCaseNames = new Set<string>();

  constructor(private readonly ignoresCase: () => boolean) {}

  /** Registers a folder that exists on the disk. @returns its topic */
  adopt(name: string): string {
    const topic = unescapeName(name);
    this.assign(topic, name);
    return topic;
  }

  /** The name that the topic has, or would get now. */
  nameOf(topic: string): string {
    return this.byTopic.get(topic) ?? (this.needsEscape(topic) ? escapeName(topic) : topic);
  }

  /** Reserves the name until `release`. */
  assign(topic: string, name = this.nameOf(topic)): string {
    this.byTopic.set(topic, name);
    this.lowerCaseNames.add(name.toLowerCase());
    return name;
  }

  /** Called when the folder has been removed. */
  release(topic: string): void {
    this.lowerCaseNames.delete(this.nameOf(topic).toLowerCase());
    this.byTopic.delete(topic);
  }

  private needsEscape(topic: string): boolean {
    const lowerCase = topic.toLowerCase();
    const looksEscaped = unescapeName(lowerCase) !== lowerCase;
    return looksEscaped || ((!isPortableName(topic) || this.lowerCaseNames.has(lowerCase)) && this.ignoresCase());
  }
}
