import { useEffect, useRef, useState } from 'preact/hooks';
import { api, type HeldLock, type LockClaim, type ResourceState } from '#api';
import { keyBytes, keyText, textOrHex, visible } from '../api/bytes';
import { leaseName } from '../api/leases';
import { Time } from '../parts/Age';
import { Confirm } from '../parts/Dialog';
import { useLatest } from '../parts/useLatest';
import { WithCode } from '../parts/WithCode';
import { count, t } from '../text';
import { FoldedUse } from '../use/Use';
import { Claimant, Elapsed, StartTime } from './Holders';
import { kindTitle, nativeKind, subjectOf, type Named } from './kinds';

const SHOWN = 100;
const FOLLOW_MILLIS = 1_000;
const VALUE_CHARS = 200;

interface Shown {
  readonly lock: HeldLock;
  /** What only the native API knows about its own locks: permits, priorities, and the value of a leader. */
  readonly native: ResourceState | undefined;
}

async function load({ kind, name }: Named): Promise<Shown[]> {
  const { locks } = await api.heldLocks.list({ kinds: kind ? [kind] : [], name: keyBytes(name) });
  return Promise.all(locks.map(async (lock) => {
    const own = nativeKind(lock.kind);
    const text = new TextDecoder().decode(lock.name);
    return { lock, native: own && (await api.locks.look({ kind: own, name: text, limit: SHOWN })) };
  }));
}

/** Returns how a client holds a lock. */
function modeOf(claim: LockClaim, { lock, native }: Shown): string {
  const holder = native?.holders.find((each) => String(each.token) === claim.token);
  if (!holder) return t(claim.shared ? 'locks.isShared' : 'locks.isExclusive');
  if (lock.kind === 'election') {
    const text = textOrHex(holder.value);
    return visible(text.length > VALUE_CHARS ? `${text.slice(0, VALUE_CHARS)}…` : text);
  }
  return [
    holder.alone > 0 && t('locks.alone', { count: count(holder.alone) }),
    holder.shared > 0 && t(lock.permits > 0 ? 'locks.permits' : 'locks.shared', { count: count(holder.shared) }),
  ].filter(Boolean).join(', ');
}

function Holders(props: { of: Shown; take: (holder: LockClaim) => void }) {
  const { lock } = props.of;
  const isElection = lock.kind === 'election';
  if (lock.holders.length === 0) return <p class="quiet">{t('locks.free')}</p>;
  return (
    <div class="wide-table">
      <table data-test="holders">
        <thead>
          <tr>
            <th>{t(isElection ? 'locks.leader' : 'locks.holder')}</th>
            <td />
            <th class="number">{t('locks.token')}</th>
            <th>{t('locks.since')}</th>
            <th>{t(isElection ? 'locks.says' : 'locks.how')}</th>
            <th>{t('redisLocks.expires')}</th>
          </tr>
        </thead>
        <tbody>
          {lock.holders.slice(0, SHOWN).map((each) => (
            <tr key={each.id}>
              <td><Claimant of={each} /></td>
              <td>
                {!lock.releaseAdvice && (
                  <button type="button" class="danger" onClick={() => props.take(each)}>{t('force.action')}</button>
                )}
              </td>
              <td class="number">{each.token === '0' ? '–' : each.token}</td>
              <td><StartTime millis={each.sinceMillis} /></td>
              <td><bdi>{modeOf(each, props.of)}</bdi></td>
              <td>
                {each.expiresAtMillis > 0
                  ? <Time millis={each.expiresAtMillis} />
                  : t(each.session ? 'locks.withSession' : 'locks.never')}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {lock.holdersTotal > SHOWN && (
        <p class="quiet">{t('leases.more', { count: count(lock.holdersTotal - SHOWN) })}</p>
      )}
    </div>
  );
}

function Queue({ lock, native }: Shown) {
  const left = lock.waitingTotal - Math.min(SHOWN, lock.waiting.length);
  return (
    <>
      <h3 class="spaced">
        {t(lock.kind === 'election' ? 'locks.candidates' : 'locks.queue', { count: count(lock.waitingTotal) })}
      </h3>
      {lock.hasUnknownWaiters && <p class="quiet">{t('locks.unknownWaiters')}</p>}
      {lock.waiting.length > 0 && (
        <table data-test="queue">
          <thead>
            <tr>
              <th class="number">{t('locks.place')}</th>
              <th>{t('locks.who')}</th>
              <th>{t('locks.waitsFor')}</th>
              <th>{t('locks.wants')}</th>
              {native && <th class="number">{t('locks.priority')}</th>}
            </tr>
          </thead>
          <tbody>
            {lock.waiting.slice(0, SHOWN).map((each, i) => {
              const own = native?.waiting.find(({ claimant }) =>
                claimant.owner === each.owner && leaseName(claimant.session) === each.session.replace(/^0+/, ''));
              const mode = t(each.shared ? 'locks.isShared' : 'locks.isExclusive');
              return (
                <tr key={each.id}>
                  <td class="number">{i + 1}</td>
                  <td><Claimant of={each} /></td>
                  <td><Elapsed millis={each.sinceMillis} /></td>
                  <td>{own && lock.permits > 0 ? t('locks.permits', { count: count(own.permits) }) : mode}</td>
                  {native && <td class="number">{own ? count(own.priority) : '–'}</td>}
                </tr>
              );
            })}
          </tbody>
        </table>
      )}
      {left > 0 && <p class="quiet">{t('leases.more', { count: count(left) })}</p>}
    </>
  );
}

/** Returns what the user must know before a release by force. */
function warningOf(lock: HeldLock, holder: LockClaim): string {
  const { client, label, owner, token } = holder;
  const who = visible([client.application, client.host, label, owner].filter(Boolean).join(' '));
  return [
    t(token === '0' ? 'force.holds' : 'force.holdsWithToken', { holder: who, token }),
    t(nativeKind(lock.kind) ? 'force.notified' : 'force.unaware'),
    t(lock.waitingTotal > 0 ? 'force.next' : lock.hasUnknownWaiters ? 'force.anyNext' : 'force.noWaiter'),
    t('force.risk'),
    holder.session || holder.expiresAtMillis > 0 ? t('force.needless') : '',
  ].join(' ');
}

function Lock(props: { of: Shown; released: () => void }) {
  const { lock } = props.of;
  const name = keyText(lock.name);
  const [selected, setSelected] = useState<LockClaim | null>(null);
  return (
    <>
      <h2>
        <bdi class="mono key-name" data-test="name">{name}</bdi>
        <span class="mark">{kindTitle(lock.kind)}</span>
        {lock.permits > 0 && <small class="quiet">{t('locks.of', { count: count(lock.permits) })}</small>}
      </h2>
      <Holders of={props.of} take={setSelected} />
      {lock.releaseAdvice && <p class="notice"><WithCode text={lock.releaseAdvice} /></p>}
      <Queue {...props.of} />
      <FoldedUse {...subjectOf(lock)} />
      {selected && (
        <Confirm
          title={t('force.title', { name })}
          body={warningOf(lock, selected)}
          action={t('force.action')}
          word={name}
          run={() => api.heldLocks.release({ kind: lock.kind, name: lock.name, holder: selected.id })
            .then(props.released)}
          close={() => setSelected(null)}
        />
      )}
    </>
  );
}

/** A lock of any protocol with its holders and waiting clients, updated live. */
export function Detail(props: Named) {
  const [releases, setReleases] = useState(0);
  const { value, failure } = useLatest(() => load(props), FOLLOW_MILLIS, String(releases));
  // The panel is below the list of locks, and so is often outside the window when it opens.
  const panel = useRef<HTMLElement>(null);
  useEffect(() => void panel.current?.scrollIntoView({ block: 'nearest' }), [!value]);
  return (
    <section ref={panel} class="panel" data-test="detail">
      {failure && <p class="failure" role="alert">{failure}</p>}
      {value?.length === 0 && (
        <>
          <h2><bdi class="mono key-name" data-test="name">{props.name}</bdi></h2>
          <p class="quiet">{t('locks.free')}</p>
          <FoldedUse {...subjectOf({ kind: props.kind, name: keyBytes(props.name) })} />
        </>
      )}
      {value?.map((each) => (
        <Lock key={`${each.lock.kind} ${each.lock.database}`} of={each} released={() => setReleases(releases + 1)} />
      ))}
    </section>
  );
}
