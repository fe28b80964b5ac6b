import type { Story, StoryGroup, StoryMessage } from '../../api/index.js';
import { readStory } from '../../server/routes/story.js';
import { defineCommand, optional, required } from '../definition/command.js';
import { NotFound } from '../definition/errors.js';
import { name, time } from '../definition/values.js';
import { localTime } from '../output/report.js';

const timeOf = (ms: number) => localTime(new Date(ms));

function groupLine({ group, state, letter, reason }: StoryGroup): string {
  return `${group}: ${state}${letter?.state ? ` (${letter.state})` : ''}${reason ? `, last error: ${reason}` : ''}`;
}

function notesOf({ absence, dueAt, missingCause, isAncestor, groups }: StoryMessage): string[] {
  const absences = {
    delayed: dueAt === undefined ? 'delayed' : `delayed until ${timeOf(dueAt)}`,
    recalled: 'recalled before it was due',
    discarded: 'discarded, because its topic was deleted',
    gone: 'the original has expired or could not be read',
  };
  return [
    ...(missingCause === undefined ? [] : [`cut off: its cause ${missingCause} has expired or could not be read`]),
    ...(absence === undefined ? [] : [absences[absence]]),
    ...(groups?.map(groupLine) ?? ['its groups could not be read']),
    ...(isAncestor ? ['search for its id to see all its effects'] : []),
  ];
}

function messageLines(message: StoryMessage): string[] {
  const { depth, topic, tag, keys, storedAt, messageId } = message;
  const heading = [tag ? `${topic}:${tag}` : topic, ...keys, timeOf(storedAt), messageId].join('  ');
  return [`* ${heading}`, ...notesOf(message).map((note) => `  ${note}`)].map((line) => '    '.repeat(depth) + line);
}

const storyLines = ({ messages, truncated, unsearched }: Story): string[] => [
  ...messages.flatMap(messageLines),
  ...(truncated ? ['cut off: the search has reached its limit; search for the id of a message to follow its branch'] : []),
  ...unsearched.map(
    ({ topic, from }) => `cut off: ${topic} was not read completely after ${timeOf(from)}; use --handledAt to read a later part`,
  ),
];

const isKnown = ({ messages }: Story): boolean =>
  messages.length > 0 && messages.every(({ groups }) => groups?.every(({ state }) => state !== 'unknown'));

export const story = defineCommand({
  name: 'story',
  summary: 'Show a message with its causes and effects, and what each group did with them',
  options: {
    idOrKey: required('', name, 'the message id or key to search for'),
    handledAt: optional('', time, 'also look for effects that were stored right after this time'),
  },
  async run({ idOrKey, handledAt }, session) {
    const found = await readStory(session.client, { idOrKey, handledAt });
    const stopped = session.problems;
    for (const { source, code, message } of found.problems) {
      // The lines of the story say that it is cut off.
      if (code === 'truncated' && source === 'story') continue;
      if (code === 'truncated') session.notice({ kind: code, source, message });
      // These two sources stand for a count of topics or groups.
      else if (code === 'no-permission' && ['topics', 'groups'].includes(source)) session.notice({ kind: 'denied', source, message });
      // In a shared cluster, every story meets the topics of other teams.
      else if (code === 'no-permission' && isKnown(found))
        session.notice({ kind: 'denied', source, message: `${source} was not searched, because you may not read it` });
      else session.fail(message, source);
    }
    if (found.messages.length === 0 && !found.truncated) throw new NotFound(`no message with the id or key ${idOrKey} was found`);
    return session.output.isJson ? { ...found, problems: [...found.problems, ...stopped] } : storyLines(found);
  },
});
