export const story = {
  title: 'Story',
  show: 'Show the story',
  refresh: 'Refresh',
  retrying: 'Retrying',
  lastError: (reason: string) => `Last error: ${reason}`,
  absences: {
    delayed: 'Delayed',
    recalled: 'Recalled',
    discarded: 'Discarded with its topic',
    gone: 'The original has expired or could not be read',
  },
  due: (time: string) => `Due at ${time}`,
  missingCause: (id: string) => `Its cause ${id} has expired or could not be read.`,
  noGroups: 'No group has reported progress in this topic yet.',
  unknownGroups: 'Its groups could not be read.',
  allEffects: 'Show all its effects',

  unsearched: 'Later effects may be missing',
  unsearchedAdvice: 'An effect with a different key can be missing from these topics. If a message was handled late, enter that time.',
  unsearchedTopic: (topic: string, time: string) => `The topic ${topic} was not read completely after ${time}.`,
  handledAt: 'Handled at',
};
