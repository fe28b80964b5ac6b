// Text from the service reaches the page only through `textContent`, so it cannot become markup.
import type { DeliveryEvent } from '../demo/delivery-event.js';
import { translate, translatePage } from './language.js';

interface Order {
  readonly id: string;
  readonly customer: string;
  readonly sku: string;
  readonly quantity: number;
  readonly status: string;
  readonly shipping: string | null;
  readonly confirmations: number;
  readonly createdAt: string;
}

interface GroupAudit {
  readonly group: string;
  readonly error?: string;
  readonly report?: Readonly<Record<'checked' | 'handled' | 'waiting' | 'retrying' | 'dead' | 'missingCount', number>> & {
    readonly until: string;
    readonly failures: readonly string[];
  };
}

const AUDIT_RELOAD_MS = 60_000;
const ORDERS_MAX = 10;
const EVENTS_MAX = 100;
/** For this time after an order has been placed, the same input counts as a repetition of that order. */
const REPETITION_MS = 1000;

const summaries: Record<string, Partial<Record<DeliveryEvent['result'], string>>> = {
  'OrderConfirmationListener.confirm': { consumed: 'Confirmation handled', duplicate: 'Duplicate suppressed by the unique key (strong)' },
  'PointsListener.award': { consumed: 'Points awarded', duplicate: 'Duplicate suppressed by the expiring key (weak)' },
  'OrderConfirmationListener.cancelUnpaid': { consumed: 'Payment deadline checked' },
  'OrderHistoryListener.record': { consumed: 'Change added to the history' },
  'OrderShippingListener.ship': {
    consumed: 'Shipment handled',
    retry: 'Shipping will be retried',
    'dead letter': 'Shipping failed permanently',
  },
  'OrderShippingListener.recordRefusal': { consumed: 'Dead letter recorded' },
  'RefundTransactionListener.executeLocalTransaction': {
    commit: 'The provider made the refund',
    rollback: 'The provider declined the refund',
    unknown: 'The refund has no result, so the broker will check it',
  },
  'RefundTransactionListener.checkLocalTransaction': {
    commit: 'The broker’s check found the refund',
    rollback: 'The broker’s check cancelled the refund',
  },
  'RefundsService.record': { consumed: 'Order marked as refunded' },
};

function find<T extends HTMLElement>(selector: string, parent: ParentNode = document): T {
  const element = parent.querySelector<T>(selector);
  if (!element) throw new Error(`no element matches ${selector}`);
  return element;
}

/** Puts a copy of a template into a list, by default at the top, and drops the last item of a full list. */
function addItem(list: HTMLElement, template: string, lengthMax: number, index = 0): HTMLElement {
  const item = document.importNode(find('li', find<HTMLTemplateElement>(template).content), true);
  list.insertBefore(item, list.children[index] ?? null);
  list.children[lengthMax]?.remove();
  return item;
}

function setBadge(badge: HTMLElement, state: string): void {
  badge.textContent = translate(state);
  badge.dataset.state = state;
}

const shortId = (id: string) => id.slice(0, 8);
const consoleLink = (page: string, query: Record<string, string>) => `console/#/${page}?${new URLSearchParams(query)}`;

async function checked(response: Response): Promise<Response> {
  if (!response.ok) throw new Error(((await response.json()) as { message: string }).message);
  return response;
}

async function post(path: string, body = '{}', headers: Record<string, string> = {}): Promise<Response> {
  find('#problem').textContent = '';
  return checked(await fetch(path, { method: 'POST', headers: { 'Content-Type': 'application/json', ...headers }, body }));
}

function showProblem(error: Error): void {
  find('#problem').textContent = translate('The request failed: {}', error.message);
}

async function act(id: string, { name, value: fault }: HTMLButtonElement): Promise<Response> {
  if (name === 'duplicate') return post(`demo/orders/${id}/duplicate`);
  if (fault !== '') await post(`demo/orders/${id}/${name === 'pay' ? 'carrier' : 'provider'}/${fault}`);
  return post(`orders/${id}/${name}`);
}

/** Ignores the second click of a double click, and any click while the request of the button is in flight. */
function onAction(button: HTMLButtonElement, action: () => Promise<unknown>): void {
  let isPending = false;
  button.addEventListener('click', ({ detail: clickCount }) => {
    if (isPending || clickCount > 1) return;
    isPending = true;
    void action()
      .catch(showProblem)
      .finally(() => (isPending = false));
  });
}

function addOrder({ id, customer, sku, quantity, createdAt }: Order): HTMLElement {
  const newer = [...find('#orders').querySelectorAll('li')].filter(({ dataset }) => (dataset.createdAt ?? '') > createdAt);
  const card = addItem(find('#orders'), '#order', ORDERS_MAX, newer.length);
  card.dataset.createdAt = createdAt;
  card.id = `order-${id}`;
  card.dataset.customer = customer;
  find('.summary', card).textContent = translate('{} × {} for {}', quantity, sku, customer);
  find('.id', card).textContent = shortId(id);
  find<HTMLAnchorElement>('.story', card).href = consoleLink('messages', { story: id });
  for (const button of card.querySelectorAll('button')) onAction(button, () => act(id, button));
  return card;
}

/** Shows what the database holds for an order and its customer. */
async function showOrder(id: string): Promise<void> {
  const response = await fetch(`orders/${encodeURIComponent(id)}`);
  // A test message from the console belongs to no order.
  if (response.status === 404) return;
  const order = (await (await checked(response)).json()) as Order;
  const points = await checked(await fetch(`points?${new URLSearchParams({ customer: order.customer })}`));
  const { balance } = (await points.json()) as { balance: number };

  const card = document.getElementById(`order-${id}`) ?? addOrder(order);
  const shipping = order.status === 'PAID' ? order.shipping : null;
  setBadge(find('.badge', card), (shipping ?? order.status).toLowerCase());
  find('.confirmations', card).textContent = String(order.confirmations);
  for (const button of card.querySelectorAll<HTMLButtonElement>('[name=pay]'))
    button.disabled = !['PLACED', 'CONFIRMED'].includes(order.status);
  for (const button of card.querySelectorAll<HTMLButtonElement>('[name=refund]')) button.disabled = shipping === null;
  for (const other of find('#orders').querySelectorAll('li')) {
    if (other.dataset.customer === order.customer) find('.points', other).textContent = String(balance);
  }
}

function showEvent({ timeMs, orderId, group, listener, attempt, result, error }: DeliveryEvent): void {
  const item = addItem(find('#events'), '#event', EVENTS_MAX);
  const summary = translate(summaries[listener]?.[result] ?? listener);
  find('.summary', item).textContent = error === undefined ? summary : `${summary}: ${error}`;
  setBadge(find('.badge', item), result);
  find('time', item).textContent = new Date(timeMs).toLocaleTimeString(document.documentElement.lang);
  find('.id', item).textContent = shortId(orderId);
  if (group === undefined) return find('.source', item).replaceChildren(translate('transaction listener'));
  find('.attempt', item).textContent = translate('attempt {}', String(attempt));
  const link = find<HTMLAnchorElement>('.group', item);
  link.textContent = group;
  link.href = consoleLink(result === 'dead letter' ? 'dead-letters' : 'groups', { group });
}

function describeAudit({ report, error = '' }: GroupAudit): readonly [state: string, text: string] {
  if (report === undefined) return ['not audited', error];
  const { until, checked: count, handled, waiting, retrying, dead, missingCount, failures } = report;
  const time = new Date(until).toLocaleTimeString(document.documentElement.lang);
  const counts = 'At {}: {} checked, {} handled, {} unfinished, {} dead letters, {} without effect';
  const text = [translate(counts, time, count, handled, waiting + retrying, dead, missingCount), ...failures].join('; ');
  if (missingCount > 0) return ['missing', text];
  return [failures.length > 0 ? 'incomplete' : 'verified', text];
}

async function showAudits(response: Response): Promise<void> {
  const audits = (await (await checked(response)).json()) as GroupAudit[];
  find('#audits').replaceChildren();
  for (const [index, audit] of audits.entries()) {
    const item = addItem(find('#audits'), '#audit', audits.length, index);
    const [state, text] = describeAudit(audit);
    Object.assign(find('.group', item), { textContent: audit.group, href: consoleLink('groups', { group: audit.group }) });
    setBadge(find('.badge', item), state);
    find('.summary', item).textContent = text;
  }
}

function followAudits(): void {
  // The badge of the connection already shows when the service is away.
  const load = () =>
    void fetch('demo/audit')
      .then(showAudits)
      .catch(() => undefined);
  onAction(find('#audit-now'), () => post('demo/audit').then(showAudits));
  setInterval(load, AUDIT_RELOAD_MS);
  load();
}

/** @returns a function that reloads an order. One load runs at a time, so an old answer never replaces a newer one. */
function orderLoader(): (id: string) => void {
  const waiting = new Set<string>();
  let loaded = Promise.resolve();
  return (id) => {
    if (waiting.has(id)) return;
    waiting.add(id);
    loaded = loaded.then(() => {
      waiting.delete(id);
      return showOrder(id).catch(showProblem);
    });
  };
}

/** The service forgets its events when it restarts, but the database keeps the orders. */
async function showStoredOrders(reload: (id: string) => void): Promise<void> {
  const response = await checked(await fetch('demo/orders'));
  for (const id of (await response.json()) as string[]) reload(id);
}

function followEvents(reload: (id: string) => void): void {
  const source = new EventSource('demo/events');
  source.addEventListener('open', () => {
    // Each connection starts with the latest events.
    find('#events').replaceChildren();
    setBadge(find('#connection'), 'live');
    showStoredOrders(reload).catch(showProblem);
  });
  source.addEventListener('error', () => setBadge(find('#connection'), 'reconnecting'));
  source.addEventListener('message', ({ data }: MessageEvent<string>) => {
    const event = JSON.parse(data) as DeliveryEvent;
    showEvent(event);
    reload(event.orderId);
  });
}

/**
 * Sends one Idempotency-Key for each intended order. A double click, or another attempt after a lost response, repeats the key, so the service places
 * the order once. The next order begins when the input changes, or shortly after a success.
 */
function acceptOrders(form: HTMLFormElement, reload: (id: string) => void): void {
  const button = find('button', form);
  let intent: { readonly body: string; readonly key: string } | undefined;
  const begin = (next: typeof intent) => {
    intent = next;
    button.textContent = translate('Place order');
  };
  const place = async (body: string) => {
    const current = intent?.body === body ? intent : { body, key: crypto.randomUUID() };
    if (current !== intent) begin(current);
    const response = await post('orders', body, { 'Idempotency-Key': current.key });
    reload(((await response.json()) as Order).id);
    if (current === intent) button.textContent = translate('Order placed');
    setTimeout(() => current === intent && begin(undefined), REPETITION_MS);
  };
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const { customer, sku, quantity } = Object.fromEntries(new FormData(form));
    place(JSON.stringify({ customer, sku, quantity: Number(quantity) })).catch(showProblem);
  });
}

translatePage(find('#language'));
const reloadOrder = orderLoader();
acceptOrders(find('form'), reloadOrder);
followEvents(reloadOrder);
followAudits();
