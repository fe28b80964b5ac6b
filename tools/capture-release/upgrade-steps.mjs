// A program of the last release keeps working, unless the changelog has an upgrade step for the change that breaks it.
import { readFileSync } from 'node:fs';
import { lastRelease } from './releases.mjs';
import { breaksOf } from './shapes.mjs';

/** The code spans under the headings "Before you upgrade" of the versions that follow a release. */
function codeOfSteps(changelog, release) {
  const [newer] = changelog.split(new RegExp(`^## ${release.replaceAll('.', '\\.')}$`, 'm'));
  const steps = newer.split(/^(?=#{2,3} )/m).filter((section) => section.startsWith('### Before you upgrade'));
  return steps.flatMap((section) => section.match(/`[^`]+`/g) ?? []).join(' ');
}

/** `Producer.send(options).timeoutMs was …` concerns `timeoutMs`, and `commands.tail.--count.default is gone` concerns `--count`. */
function subjectOf(change) {
  const [path] = change.replace(/^new /, '').split(/ (?:is|was|has|can|cannot|does|requires) |=/);
  return path
    .replaceAll(/\(\w*\)|\[\]/g, '')
    .split('.')
    .findLast((name) => !['default', 'optional', 'choices'].includes(name));
}

/**
 * @param changes sentences that begin with the path of what has changed, or lines of a settings file
 * @returns those whose subject no upgrade step names
 */
export function withoutUpgradeStep(
  changes,
  changelog = readFileSync(new URL('../../CHANGELOG.md', import.meta.url), 'utf8'),
  release = lastRelease(),
) {
  const named = new Set(codeOfSteps(changelog, release).match(/[\w$-]+/g));
  return changes.filter((change) => !named.has(subjectOf(change)));
}

/** Compares a record of the last release with one of today. */
export const unannouncedBreaks = (released, today) => withoutUpgradeStep(breaksOf(released, today));
