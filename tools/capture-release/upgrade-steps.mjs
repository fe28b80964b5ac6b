// A program of the last release keeps working, unless the changelog has an upgrade step for the change that breaks it.
import { readFileSync } from 'node:fs';
import { lastRelease } from './releases.mjs';
import { breaksOf } from './shapes.mjs';

/** The sections "Before you upgrade" of the versions that follow a release. */
function stepsAfter(changelog, release) {
  const [newer] = changelog.split(new RegExp(`^## ${release.replaceAll('.', '\\.')}\\b`, 'm'));
  return newer
    .split(/^(?=#{2,3} )/m)
    .filter((section) => section.startsWith('### Before you upgrade'))
    .join('');
}

const pathOf = (change) => change.replace(/^new /, '').split(/ (?:is|was|has|can|cannot|does|requires) |=/)[0];

/** `Producer.send(options).timeoutMs` concerns `timeoutMs`, and `commands.tail.--count.default` concerns `--count`. */
const subjectOf = (path) =>
  path
    .replaceAll(/\(\w*\)|\[\]/g, '')
    .split('.')
    .findLast((name) => !['default', 'optional', 'choices'].includes(name));

/**
 * A step announces a change if it shows its subject as code, and if a comment `<!-- breaks: … -->` lists its whole path. The subject alone
 * is not enough, because a step also names the replacements, which have to keep working.
 *
 * @param changes sentences that begin with the path of what has changed, or lines of a settings file
 * @returns those that no upgrade step announces
 */
export function withoutUpgradeStep(
  changes,
  changelog = readFileSync(new URL('../../CHANGELOG.md', import.meta.url), 'utf8'),
  release = lastRelease(),
) {
  const steps = stepsAfter(changelog, release);
  const shown = new Set(steps.match(/`[^`]+`/g)?.flatMap((code) => code.match(/[\w$-]+/g)));
  const listed = new Set([...steps.matchAll(/<!-- breaks:(.*?)-->/gs)].flatMap(([, paths]) => paths.trim().split(/,\s+/)));
  return changes.filter((change) => !listed.has(pathOf(change)) || !shown.has(subjectOf(pathOf(change))));
}

/** Compares a record of the last release with one of today. */
export const unannouncedBreaks = (released, today) => withoutUpgradeStep(breaksOf(released, today));
