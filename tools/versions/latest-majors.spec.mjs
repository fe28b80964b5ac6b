import { readFileSync } from 'node:fs';
import { LIBRARIES, majorViolations } from './latest-majors.mjs';

/** @returns what the check says about Prisma, whose latest version is 8 */
const aboutPrisma = (page) => majorViolations(page, () => '8.0.2\n').filter((text) => text.startsWith('Prisma'));

describe('the check of the latest major versions', () => {
  it.each([
    ['only earlier versions', '| `@prisma/client` | 6.19.3, 7.8.8 |'],
    ['only a release candidate', '| `@prisma/client` | 7.10.1, 8.0.0-rc.1 |'],
    ['that version of another library', '| `mongoose` | 8.0.0 |'],
  ])('fails if the page lists %s', (_, page) => {
    expect(aboutPrisma(page)).toEqual([expect.stringContaining('Prisma 8 is the latest version, but is not tested')]);
  });

  it.each([
    ['tested', '| `@prisma/client` | 7.10.1 |\n| `@prisma/orm-postgres`   | 8.0.1   |'],
    ['unsupported', 'Prisma 8 is not supported.'],
  ])('passes if the page lists the version as %s', (_, page) => {
    expect(aboutPrisma(page)).toEqual([]);
  });

  it('covers each database library that the README names', () => {
    const links = readFileSync('README.md', 'utf8').matchAll(/\[([^\]]+) (?:code|models)\]\(docs\/nest\/(?:database|mongodb)\.md\)/g);
    const names = [...links].flatMap(([, list]) => list.split(/, | or /)).map((name) => name.split(' ')[0]);
    expect(names).toContain('TypeORM');
    expect(Object.keys(LIBRARIES)).toEqual(expect.arrayContaining(names));
  });
});
