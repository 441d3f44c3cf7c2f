import { batch, computed, signal } from '../signals';

/**
 * The current page and its parameters, stored after the `#` of the address, so that links to them can be
 * shared.
 */

/** In the order of the navigation. */
export const PAGES = [
  'overview', 'changes', 'load', 'map', 'keys', 'leases', 'coordination', 'shards', 'services', 'configs', 'topics',
  'transactions', 'kubernetes', 'tasks', 'stacks', 'cluster', 'health', 'space', 'recovery', 'migrations', 'teams',
  'access', 'account', 'audit', 'lab',
] as const;
export type Page = (typeof PAGES)[number];

const hash = signal(location.hash);
window.addEventListener('hashchange', () => (hash.value = location.hash));

function pageOf(fragment: string): Page {
  const name = fragment.replace(/^#\/?/, '').split('?')[0];
  return PAGES.find((each) => each === name) ?? 'overview';
}

export const page = computed<Page>(() => pageOf(hash.value));

export const parameters = computed(() => new URLSearchParams(hash.value.split('?')[1] ?? ''));

export function address(to: Page, values: Record<string, string> = {}): string {
  const query = new URLSearchParams(values).toString();
  return `#/${to}${query ? `?${query}` : ''}`;
}

/**
 * Changes the parameters of a page without adding an entry to the browser's history. It does nothing if the user
 * has left that page, because a late effect or response must not bring them back.
 */
export function replace(to: Page, values: Record<string, string>): void {
  if (pageOf(location.hash) !== to) return;
  history.replaceState(null, '', address(to, values));
  hash.value = location.hash;
}

export function go(to: Page, values: Record<string, string> = {}): void {
  location.hash = address(to, values);
}

/** Counts the calls of `visit`. */
export const visits = signal(0);

/** Opens an address anew, also if its page is open already and has read its parameters only once. */
export function visit(to: string): void {
  location.hash = to;
  batch(() => {
    hash.value = location.hash;
    visits.value++;
  });
}
