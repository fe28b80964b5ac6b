import { addItem, consoleLink, find, onAction, post, setBadge, timeOf } from './elements.js';
import { translate } from './language.js';

type Count = 'checked' | 'handled' | 'waiting' | 'retrying' | 'dead' | 'missingCount';

export interface GroupAudit {
  readonly group: string;
  readonly error?: string;
  readonly report?: Readonly<Record<Count, number>> & { readonly until: string; readonly failures: readonly string[] };
}

/** Only `verified` is green. It says nothing about the deliveries that have followed the audit. */
function stateOf({ report }: GroupAudit, lastDeliveryMs: number): string {
  if (report === undefined) return 'not audited';
  if (report.missingCount > 0) return 'missing';
  if (report.failures.length > 0) return 'incomplete';
  if (report.dead > 0) return 'dead letter';
  if (report.handled < report.checked) return 'unfinished';
  return lastDeliveryMs > Date.parse(report.until) ? 'outdated' : 'verified';
}

function summaryOf({ report }: GroupAudit): string {
  if (report === undefined) return translate('The audit could not run, so a loss would go unnoticed.');
  const { until, checked, handled, waiting, retrying, dead, missingCount } = report;
  const others = Object.entries({ '{} unfinished': waiting + retrying, '{} dead': dead, '{} without effect': missingCount });
  const texts = others.filter(([, count]) => count > 0).map(([text, count]) => translate(text, count));
  return [timeOf(until), translate('{} of {} handled', handled, checked), ...texts].join(' · ');
}

function addAudit(group: string, index: number): HTMLElement {
  const item = addItem(find('#audits'), '#audit', Infinity, index);
  item.id = `audit-${group}`;
  Object.assign(find('.group', item), { textContent: group, href: consoleLink('groups', { group }) });
  onAction(find('button', item), async () => {
    await post(`demo/audit/${group}/repair`);
    await post('demo/audit');
  });
  return item;
}

export function showAudits(audits: readonly GroupAudit[], lastDeliveryMs: number): void {
  if (audits.length === 0) find('#audits').replaceChildren();
  for (const [index, audit] of audits.entries()) {
    const item = document.getElementById(`audit-${audit.group}`) ?? addAudit(audit.group, index);
    const state = stateOf(audit, lastDeliveryMs);
    const [summary, details] = [summaryOf(audit), audit.error ?? audit.report?.failures.join('; ') ?? ''];
    // Replacing a text with an equal one would end the reader's selection.
    const shown = [state, summary, details].join();
    if (item.dataset.shown === shown) continue;
    item.dataset.shown = shown;
    setBadge(find('.badge', item), state);
    find('.summary', item).textContent = summary;
    find('details', item).hidden = details === '';
    find('samp', item).textContent = details;
    find('button', item).hidden = state !== 'missing';
  }
}
