import { useState } from 'preact/hooks';
import { api, type ConsulKey } from '#api';
import { utf8, visible } from '../api/bytes';
import { reason, Refusal } from '../api/gateway';
import type { Guarded, KeyValue } from '../api/kv';
import { Confirm } from '../parts/Dialog';
import { useRefresh } from '../parts/useRefresh';
import { count, size, t } from '../text';
import { FoldedUse } from '../use/Use';
import { Editor } from './Editor';
import { FoldedHistory } from './HistoryView';
import { ValueView } from './ValueView';

const FOLLOW_MILLIS = 2_000;

/** Codes of gRPC. */
const NOT_FOUND = 5;
const ABORTED = 10;

/** Returns the result of a request, or null if it is refused with this code. */
async function unless<T>(code: number, request: Promise<T>): Promise<T | null> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof Refusal && error.code === code) return null;
    throw error;
  }
}

/**
 * Writes a key, and returns null if it has another index.
 *
 * @param ifIndex 0 if the key must not exist
 */
export async function putAt(key: string, value: Uint8Array, flags: string, ifIndex: number) {
  if (!/^\d+$/.test(flags) || BigInt(flags) >= 2n ** 64n) throw new Error(t('consul.wrongFlags'));
  return unless(ABORTED, api.consulKeys.put({ key, value, flags, ifIndex }));
}

export function FlagsField(props: { value: string; change: (flags: string) => void }) {
  return (
    <label>
      {t('consul.flags')}
      <input
        class="mono"
        inputMode="numeric"
        value={props.value}
        onInput={(event) => props.change(event.currentTarget.value.trim())}
      />
    </label>
  );
}

/** Returns a key in the form that the editor of values takes. */
function editable(of: ConsulKey): KeyValue {
  const { value, createIndex, modifyIndex } = of;
  return { key: utf8(of.key), value, createRevision: createIndex, modRevision: modifyIndex, version: 0, lease: '0' };
}

function Facts({ of }: { of: ConsulKey }) {
  const facts = [
    [t('entry.size'), size(of.sizeBytes)],
    [t('consul.flags'), of.flags],
    ['CreateIndex', count(of.createIndex)],
    ['ModifyIndex', count(of.modifyIndex)],
    ['LockIndex', count(of.lockIndex)],
  ];
  const { session } = of;
  return (
    <>
      <dl class="facts">
        {facts.map(([name, value]) => <div key={name}><dt>{name}</dt><dd>{value}</dd></div>)}
      </dl>
      {session && (
        <p class="notice" data-test="holder">
          {t('consul.holder')} <bdi><strong>{visible(session.name)}</strong></bdi>{' '}
          {session.node && <bdi>{t('consul.node', { node: visible(session.node) })} </bdi>}
          <span class="mono quiet">{session.id}</span>
        </p>
      )}
    </>
  );
}

/** A key of Consul's clients with its value, its attributes and its actions, updated live. */
export function ConsulEntry(props: { name: string; gone: () => void }) {
  const key = props.name;
  const [entry, setEntry] = useState<ConsulKey | null | undefined>(undefined);
  // Both keep the version that the user saw, so that a later change is a conflict.
  const [edited, setEdited] = useState<ConsulKey | null>(null);
  const [deleted, setDeleted] = useState<ConsulKey | null>(null);
  const [typedFlags, setTypedFlags] = useState<string | null>(null);
  const [failure, setFailure] = useState('');

  async function load(isOver: () => boolean): Promise<void> {
    try {
      const found = await unless(NOT_FOUND, api.consulKeys.get({ key }));
      if (isOver()) return;
      setEntry((was) => (was && was.modifyIndex === found?.modifyIndex ? was : found));
      setFailure('');
    } catch (error) {
      if (!isOver()) setFailure(reason(error));
    }
  }
  useRefresh(load, FOLLOW_MILLIS, []);

  const flags = typedFlags ?? edited?.flags ?? '0';
  async function save(value: Uint8Array, against: KeyValue | null): Promise<Guarded> {
    const written = await putAt(key, value, flags, against?.modRevision ?? 0);
    if (written) return { isDone: true, revision: written.modifyIndex };
    const present = await unless(NOT_FOUND, api.consulKeys.get({ key }));
    // The other change may have set the flags. They stay, unless the user has typed others.
    if (present) setEdited(present);
    return { isDone: false, present: present && editable(present) };
  }
  function endEdit(): void {
    setEdited(null);
    setTypedFlags(null);
    void load(() => false);
  }
  async function remove(ifIndex: number): Promise<void> {
    if (!(await unless(ABORTED, api.consulKeys.delete({ key, ifIndex })))) throw new Error(t('delete.changed'));
    props.gone();
  }

  return (
    <>
      <h2 class="mono key-name" data-test="key"><bdi>{visible(key)}</bdi></h2>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {entry === null && <p class="warn">{t('entry.gone')}</p>}
      {entry && <Facts of={entry} />}
      {edited && (
        <Editor entry={editable(edited)} save={save} done={endEdit} cancel={endEdit}>
          <FlagsField value={flags} change={setTypedFlags} />
        </Editor>
      )}
      {entry && !edited && (
        <>
          <div class="bar">
            <button type="button" class="primary" onClick={() => setEdited(entry)}>{t('edit')}</button>
            <button type="button" class="danger" onClick={() => setDeleted(entry)}>{t('delete')}</button>
          </div>
          <ValueView key={entry.modifyIndex} value={entry.value} />
        </>
      )}
      {!edited && <FoldedHistory kind="consul-key" name={key} version={entry?.modifyIndex ?? 0} />}
      {!edited && <FoldedUse kind="consul-key" name={key} />}
      {deleted && (
        <Confirm
          title={t('delete.title')}
          body={t(deleted.session ? 'consul.deleteLocked' : 'consul.delete', { key: visible(key) })}
          action={t('delete')}
          deleted={[{ kind: 'consul-key', name: key }]}
          run={() => remove(deleted.modifyIndex)}
          close={() => setDeleted(null)}
        />
      )}
    </>
  );
}
