import { useRef, useState } from 'preact/hooks';
import { api, type ListChangesRequest, type PastChange } from '#api';
import { useLoading } from '../parts/Loading';
import { useLoaded } from '../parts/useLoaded';

export const KINDS = ['key', 'znode', 'consul-key', 'service', 'config', 'cluster'] as const;

/** What one step reads of each kind. */
const CHANGES_MAX = 1_000;
const REQUESTS_MAX = 5;

/** Waits for the end of typing in a filter. */
const PAUSE_MILLIS = 150;

type Filter = Pick<ListChangesRequest, 'periodMillis' | 'team' | 'kind' | 'user' | 'name'>;

/** The changes of one kind that have been read, or of all kinds if `kind` is empty. */
export interface Reading {
  readonly kind: string;
  readonly changes: readonly PastChange[];
  /** The page with older changes; empty if all have been read. */
  readonly next: string;
  readonly incompleteKinds: readonly string[];
}

async function readOn(filter: Filter, from: Reading): Promise<Reading> {
  let { changes, next, incompleteKinds } = from;
  const wanted = changes.length + CHANGES_MAX;
  let requests = REQUESTS_MAX;
  do {
    const page = await api.changes.list({ ...filter, kind: from.kind, limit: wanted - changes.length, page: next });
    changes = [...changes, ...page.changes];
    incompleteKinds = [...incompleteKinds, ...page.incompleteKinds];
    next = page.nextPage;
  } while (next && changes.length < wanted && --requests > 0);
  return { kind: from.kind, changes, next, incompleteKinds };
}

/** If there are many changes, each kind is read by itself, so that a flood of keys hides no release. */
async function readFirst(filter: Filter): Promise<Reading[]> {
  const read = (kind: string) => readOn(filter, { kind, changes: [], next: '', incompleteKinds: [] });
  const all = await read(filter.kind);
  if (!all.next || filter.kind) return [all];
  return Promise.all([...new Set([...KINDS, ...all.changes.map((each) => each.kind)])].map(read));
}

/** The changes that match a filter, the newest first. They are not refreshed, so that rows stay where they are. */
export function useChanges(filter: Filter) {
  const [{ loads, steps }, setWanted] = useState({ loads: 0, steps: 0 });
  const what = `${JSON.stringify(filter)} ${loads}`;
  const last = useRef<{ what: string; readings: readonly Reading[] } | null>(null);
  const { value, failure } = useLoaded(async (isOver) => {
    const readings = await (last.current?.what === what
      ? Promise.all(last.current.readings.map(async (each) => (each.next ? readOn(filter, each) : each)))
      : readFirst(filter));
    if (!isOver()) last.current = { what, readings };
    return readings;
  }, `${what} ${steps}`, last.current ? PAUSE_MILLIS : 0);
  useLoading(!value && !failure);
  const readings = failure ? undefined : last.current?.readings;
  return {
    readings,
    changes: readings?.flatMap((each) => each.changes).sort((a, b) => b.atMillis - a.atMillis),
    failure,
    more: () => setWanted({ loads, steps: steps + 1 }),
    reload: () => setWanted({ loads: loads + 1, steps }),
  };
}
