import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Bed } from './kit/bed.js';
import { type Answer, Questions, questionSettings } from './kit/questions.js';

describe('the questions that Apache’s proxy has answered', () => {
  let bed: Bed;
  let answers: Answer[];

  beforeAll(async () => {
    bed = await Bed.start({ broker: questionSettings });
    answers = await new Questions(() => bed.client()).askAll(bed.admin);
  });
  afterAll(() => bed.stop());

  it('get the same answers, or the known other ones', () => {
    expect(answers.map(({ question, given }) => [question, given])).toEqual(answers.map(({ question, ours }) => [question, ours]));
  });

  it('stand in docs/reference/compat.md where the answers differ', () => {
    const page = readFileSync(join(import.meta.dirname, '../../../docs/reference/compat.md'), 'utf8');
    const different = answers.filter(({ apache, ours }) => apache !== ours).map(({ question }) => question);
    expect(different.filter((question) => !page.includes(question))).toEqual([]);
  });
});
