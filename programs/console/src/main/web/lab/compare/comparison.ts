import { batch, computed, signal } from '../../signals';
import { LabSocket } from '../../api/labSocket';
import {
  decodeSetup, encodeSetup, MOVES_MAX, RUN_MILLIS,
  type Catalog, type Comparison, type Recording, type Scenario, type Setup, type StageMove,
} from '../../api/models';
import { replace } from '../../app/route';
import { language, t } from '../../text';

/** The setup that the page shows, its recordings, and the displayed time. */

export const catalog = signal<Catalog | null>(null);
export const scenario = signal<Scenario | null>(null);
export const setup = signal<Setup>({ models: [], seed: 1, moves: [] });

/** The recordings, with the setup that they belong to. */
export const shown = signal<{ readonly setup: Setup; readonly recordings: readonly Recording[] } | null>(null);

export const now = signal(0);
export const isPlaying = signal(false);

/** Virtual milliseconds per real millisecond. */
export const speed = signal(0.25);

export const failure = signal('');
export const isLoading = computed(() => shown.value?.setup !== setup.value);

let socket: LabSocket<Comparison> | null = null;
let timeline = 0;

/** The setup of the request that has no response yet. A member queues few requests, so only one is sent. */
let requested: Setup | null = null;

/** The scenario of the address, until the catalog has arrived. */
let wanted = '';

/** Returns a text of the catalog. */
export function word(name: string, values: readonly string[] = []): string {
  const text = catalog.value?.texts[name]?.[language.value] ?? name;
  return text.replace(/\{(\d)\}/g, (_, index: string) => values[Number(index)] ?? '');
}

/** The clients of the locks have letters. */
export function nameOf(node: number): string {
  return ['A', 'B', 'S'][node - 6] ?? String(node);
}

export function lastAt<T extends { readonly at: number }>(all: readonly T[], at: number): T | undefined {
  return all.filter((each) => each.at <= at).pop();
}

function request(): void {
  if (requested || (catalog.value && !isLoading.value)) return;
  if (!socket?.isOpen) {
    socket?.open();
    return;
  }
  requested = setup.value;
  socket.send({ kind: 'compare', timeline: ++timeline, wantsCatalog: !catalog.value, ...requested });
}

function received(response: Comparison): void {
  const answered = requested;
  if (response.timeline !== timeline || !answered) return;
  requested = null;
  batch(() => {
    failure.value = '';
    shown.value = { setup: answered, recordings: response.recordings };
    catalog.value = response.catalog ?? catalog.value;
  });
  if (answered.models.length === 0) {
    const all = catalog.value?.scenarios ?? [];
    const named = all.find((each) => each.name === wanted);
    if (wanted && !named) unknown.value = wanted;
    if (named ?? all[0]) open((named ?? all[0]) as Scenario);
  }
  request();
}

/** What the address has named, if there is no such scenario or the member has refused it. */
export const unknown = signal('');

function open(chosen: Scenario): void {
  batch(() => {
    scenario.value = chosen;
    setup.value = { models: chosen.models, seed: chosen.seed, moves: catalog.value?.moves[chosen.name] ?? [] };
    now.value = 0;
    isPlaying.value = !matchMedia('(prefers-reduced-motion: reduce)').matches;
  });
  replace('lab', { scenario: chosen.name });
  request();
}

/** Opens a scenario so that the browser's back button returns to the run before it. */
export function turnTo(chosen: Scenario): void {
  history.pushState(null, '', location.href);
  unknown.value = '';
  open(chosen);
}

/** Changes the run. The texts of its scenario stay, as a reminder of where it came from. */
export function change(changes: Partial<Setup>): void {
  setup.value = { ...setup.value, ...changes };
  replace('lab', { ...(scenario.value ? { scenario: scenario.value.name } : {}), ...encodeSetup(setup.value) });
  request();
}

export const isChanged = computed(() => {
  const original = scenario.value;
  if (!original) return false;
  const moves = catalog.value?.moves[original.name] ?? [];
  return JSON.stringify(encodeSetup({ ...original, moves })) !== JSON.stringify(encodeSetup(setup.value));
});

/** Adds moves at the displayed time. */
export function apply(moves: readonly Omit<StageMove, 'at'>[]): void {
  const all = [...setup.value.moves, ...moves.map((move) => ({ ...move, at: Math.floor(now.value) }))];
  if (all.length > MOVES_MAX) {
    failure.value = t('compare.tooMany', { count: MOVES_MAX });
  } else {
    change({ moves: all.sort((a, b) => a.at - b.at) });
  }
}

/** Returns the links, as `a>b`, whose last move of two kinds up to now is the first kind. */
export function linksWith(action: 'cut' | 'slow'): Set<string> {
  const links = new Set<string>();
  for (const move of setup.value.moves.filter((each) => each.at <= now.value)) {
    if (move.action === action) links.add(`${move.a}>${move.b}`);
    if (move.action === (action === 'cut' ? 'join' : 'fast')) links.delete(`${move.a}>${move.b}`);
  }
  return links;
}

/** The times at which a model does something besides its heartbeats. */
const moments = computed(() =>
  (shown.value?.recordings ?? [])
    .flatMap((each) => [
      ...[...each.views, ...each.notes, ...each.grids].map((event) => event.at),
      // A little after its start, where it can be seen.
      ...each.messages.filter((message) => message.kind !== 'background').map((message) => message.sent + 20),
    ])
    .sort((a, b) => a - b),
);

export function step(direction: 1 | -1): void {
  isPlaying.value = false;
  const [earlier, later] = [moments.value.filter((at) => at < now.value), moments.value.filter((at) => at > now.value)];
  now.value = direction > 0 ? Math.min(later[0] ?? RUN_MILLIS, RUN_MILLIS) : (earlier.pop() ?? 0);
}

export function stopAt(millis: number): void {
  isPlaying.value = false;
  now.value = millis;
}

export function toggle(): void {
  if (now.value >= RUN_MILLIS) now.value = 0;
  isPlaying.value = !isPlaying.value;
}

function refused(why: string): void {
  requested = null;
  failure.value = why;
  if (!catalog.value && setup.value.models.length > 0) {
    // The address has a setup that the member does not take: the page begins with a scenario instead.
    unknown.value = Object.values(encodeSetup(setup.value)).join(' ');
    setup.value = { models: [], seed: 1, moves: [] };
    request();
  }
}

/** Shows what an address names, until the returned function is called. */
export function run(address: URLSearchParams): () => void {
  wanted = address.get('scenario') ?? '';
  requested = null;
  const decoded = decodeSetup(address);
  batch(() => {
    catalog.value = shown.value = scenario.value = null;
    setup.value = decoded ?? { models: [], seed: 1, moves: [] };
    now.value = 0;
    isPlaying.value = false;
    unknown.value = decoded ? '' : ['models', 'run'].flatMap((each) => address.get(each) ?? []).join(' ');
    failure.value = '';
  });
  const own = new LabSocket<Comparison>({
    opened: request,
    received(response) {
      scenario.value ??= response.catalog?.scenarios.find((each) => each.name === wanted) ?? null;
      received(response);
    },
    disconnected(why) {
      requested = null;
      failure.value = `${t('lab.broken')} ${why}`;
    },
    refused,
  });
  socket = own;
  request();
  let last = performance.now();
  let frame = requestAnimationFrame(function advance(time) {
    if (isPlaying.value && !isLoading.value) {
      now.value = Math.min(RUN_MILLIS, now.value + Math.max(0, Math.min(time - last, 100)) * speed.value);
      isPlaying.value = now.value < RUN_MILLIS;
    }
    last = time;
    frame = requestAnimationFrame(advance);
  });
  return () => {
    cancelAnimationFrame(frame);
    own.close();
  };
}
