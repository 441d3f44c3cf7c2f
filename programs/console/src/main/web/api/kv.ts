import { ask, follow, Refusal } from './gateway';
import { fromBase64, toBase64 } from './bytes';

/** Keys, values and their history, over etcd's JSON API. */

interface WireKv {
  key?: string;
  value?: string;
  create_revision?: string;
  mod_revision?: string;
  version?: string;
  lease?: string;
}

interface WireRange {
  header: { revision: string };
  kvs?: WireKv[];
  more?: boolean;
  count?: string;
}

export interface KeyValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** Decimal, because a JavaScript number has too few digits; `0` for none. */
  readonly lease: string;
}

function keyValue(wire: WireKv): KeyValue {
  return {
    key: fromBase64(wire.key),
    value: fromBase64(wire.value),
    createRevision: Number(wire.create_revision ?? 0),
    modRevision: Number(wire.mod_revision ?? 0),
    version: Number(wire.version ?? 0),
    lease: wire.lease ?? '0',
  };
}

/** A page of a list of keys. */
export interface KeyPage {
  /** In base64, sorted by their bytes. */
  readonly keys: readonly string[];
  readonly hasMore: boolean;
  /** The number of keys in the whole range. */
  readonly count: number;
  readonly revision: number;
}

export async function listKeys(from: Uint8Array, end: Uint8Array, limit: number): Promise<KeyPage> {
  const answer = await ask<WireRange>('/v3/kv/range', {
    // A key must not be empty; a zero byte is the smallest one.
    key: toBase64(from.length === 0 ? new Uint8Array(1) : from),
    range_end: toBase64(end),
    limit,
    keys_only: true,
  });
  return {
    keys: (answer.kvs ?? []).map((kv) => kv.key ?? ''),
    hasMore: answer.more === true,
    count: Number(answer.count ?? 0),
    revision: Number(answer.header.revision),
  };
}

/** Returns the current value of a key, or that at a revision; null if there is none. */
export async function read(key: Uint8Array, revision = 0): Promise<KeyValue | null> {
  const answer = await ask<WireRange>('/v3/kv/range', { key: toBase64(key), revision: String(revision) });
  const found = answer.kvs?.[0];
  return found ? keyValue(found) : null;
}

/** Returns the revision of the last change of a key; 0 if it does not exist. */
export async function modRevisionOf(key: Uint8Array): Promise<number> {
  const answer = await ask<WireRange>('/v3/kv/range', { key: toBase64(key), keys_only: true });
  return Number(answer.kvs?.[0]?.mod_revision ?? 0);
}

/** The revision of the write, or the current state if the key was changed in the meantime. */
export type Guarded =
  | { readonly isDone: true; readonly revision: number }
  | { readonly isDone: false; readonly present: KeyValue | null };

interface WireTxn {
  header: { revision: string };
  succeeded?: boolean;
  responses?: { response_range?: WireRange }[];
}

async function guarded(key: Uint8Array, expected: number, operation: object): Promise<Guarded> {
  const wire = toBase64(key);
  const answer = await ask<WireTxn>('/v3/kv/txn', {
    compare: [{ key: wire, target: 'MOD', result: 'EQUAL', mod_revision: String(expected) }],
    success: [operation],
    failure: [{ request_range: { key: wire } }],
  });
  if (answer.succeeded) {
    return { isDone: true, revision: Number(answer.header.revision) };
  }
  const present = answer.responses?.[0]?.response_range?.kvs?.[0];
  return { isDone: false, present: present ? keyValue(present) : null };
}

/**
 * Writes a key if it has not changed.
 *
 * @param expected revision of its last change; 0 if it must not exist
 * @param lease to which it is attached; `0` for none
 */
export function save(key: Uint8Array, value: Uint8Array, expected: number, lease: string): Promise<Guarded> {
  return guarded(key, expected, { request_put: { key: toBase64(key), value: toBase64(value), lease } });
}

export function remove(key: Uint8Array, expected: number): Promise<Guarded> {
  return guarded(key, expected, { request_delete_range: { key: toBase64(key) } });
}

export interface KeyEvent {
  readonly isDelete: boolean;
  readonly kv: KeyValue;
}

interface WireWatch {
  header?: { revision?: string };
  created?: boolean;
  canceled?: boolean;
  cancel_reason?: string;
  compact_revision?: string;
  events?: { type?: string; kv?: WireKv }[];
}

function eventsOf(answer: WireWatch): KeyEvent[] {
  return (answer.events ?? []).map((event) => ({ isDelete: event.type === 'DELETE', kv: keyValue(event.kv ?? {}) }));
}

/**
 * Calls back when the watch has started, and for every change in a range, until it is stopped or fails.
 *
 * @param since the first revision to report; 0 for future changes
 * @param reached the revision up to which all changes have been reported
 */
export async function watch(
  from: Uint8Array,
  end: Uint8Array,
  since: number,
  take: (events: KeyEvent[], reached: number) => void,
  stop: AbortSignal,
): Promise<void> {
  const request = {
    create_request: {
      key: toBase64(from.length === 0 ? new Uint8Array(1) : from),
      range_end: toBase64(end),
      start_revision: String(since),
    },
  };
  await follow<WireWatch>(
    '/v3/watch',
    request,
    (answer) => {
      if (answer.canceled) throw new Refusal(0, answer.cancel_reason ?? 'the watch was ended');
      const events = eventsOf(answer);
      // A watch on past revisions starts before it has reported them.
      const told = answer.created && since > 0 ? since - 1 : Number(answer.header?.revision ?? 0);
      take(events, events.at(-1)?.kv.modRevision ?? told);
      return true;
    },
    stop,
  );
}
