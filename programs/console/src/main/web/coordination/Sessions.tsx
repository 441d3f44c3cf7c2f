import { useEffect, useState } from 'preact/hooks';
import { api, type SessionClaim } from '#api';
import { keyText, utf8, visible } from '../api/bytes';
import { leaseName, leaseOf, remaining, type Lease } from '../api/leases';
import { second } from '../parts/Age';
import { Empty } from '../parts/Empty';
import { count, duration, t } from '../text';
import { ClientLine, StartTime } from './Holders';
import type { Named } from './kinds';
import { paged, usePages } from './usePages';

const STEP = 50;
const ASK_MILLIS = 5_000;
const CLAIMS_SHOWN = 5;

function Claims(props: { of: readonly SessionClaim[]; choose: (of: Named) => void }) {
  return (
    <>
      {props.of.slice(0, CLAIMS_SHOWN).map((each) => (
        <div key={`${each.kind} ${each.name} ${each.owner}`}>
          <small class="quiet">{t(`kind.${each.kind}`)}</small>{' '}
          <button
            type="button"
            class="link mono"
            onClick={() => props.choose({ kind: each.kind.toLowerCase(), name: keyText(utf8(each.name)) })}
          >
            <bdi>{visible(each.name)}</bdi>
          </button>
        </div>
      ))}
      {props.of.length > CLAIMS_SHOWN && (
        <small class="quiet">{t('leases.more', { count: count(props.of.length - CLAIMS_SHOWN) })}</small>
      )}
    </>
  );
}

/** Returns the remaining time of each session, as the leader knows it. */
function useLives(ids: readonly string[]): ReadonlyMap<string, Lease> {
  const [lives, setLives] = useState<ReadonlyMap<string, Lease>>(new Map());
  const all = ids.join(' ');
  useEffect(() => {
    let over = false;
    const ask = async (): Promise<void> => {
      const found = await Promise.allSettled(ids.map((id) => leaseOf(id, false)));
      const known = found.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
      if (!over) setLives(new Map(known.map((lease) => [lease.id, lease])));
    };
    void ask();
    const timer = window.setInterval(() => !document.hidden && void ask(), ASK_MILLIS);
    return () => {
      over = true;
      window.clearInterval(timer);
    };
  }, [all]);
  return lives;
}

/** The sessions, with what each holds and waits for. */
export function Sessions(props: { choose: (of: Named) => void }) {
  const found = usePages((limit, page) => paged(api.sessions.list({ limit, page }), 'sessions'), 'sessions', STEP);
  const lives = useLives((found.items ?? []).map((each) => each.session));
  return (
    <section class="panel" data-test="sessions">
      <h2>{t('sessions.title')}</h2>
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      {found.items?.length === 0 && <Empty text={t('sessions.none')} commands="sessions" />}
      {found.items && found.items.length > 0 && (
        <div class="wide-table">
          <table>
            <thead>
              <tr>
                <th>{t('sessions.session')}</th>
                <th>{t('sessions.left')}</th>
                <th>{t('locks.since')}</th>
                <th>{t('sessions.holds')}</th>
                <th>{t('sessions.waits')}</th>
              </tr>
            </thead>
            <tbody>
              {found.items.map((each) => {
                const lease = lives.get(each.session);
                return (
                  <tr key={each.session} data-session={leaseName(each.session)}>
                    <td>
                      <bdi class="label">{visible(each.label) || '–'}</bdi>
                      <ClientLine of={each.client} />
                      <small class="quiet mono">{leaseName(each.session)}</small>
                    </td>
                    <td>
                      {lease && lease.remainingSeconds >= 0
                        ? duration(Math.floor(remaining(lease, second.value)))
                        : t('unknown')}
                      <br />
                      <small class="quiet">{t('sessions.ttl', { time: duration(each.ttlSeconds) })}</small>
                      {each.lockDelaySeconds > 0 && (
                        <small class="quiet"> {t('sessions.delay', { time: duration(each.lockDelaySeconds) })}</small>
                      )}
                    </td>
                    <td><StartTime millis={each.sinceMillis} /></td>
                    <td><Claims of={each.holds} choose={props.choose} /></td>
                    <td><Claims of={each.waitsFor} choose={props.choose} /></td>
                  </tr>
                );
              })}
            </tbody>
          </table>
        </div>
      )}
      {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
    </section>
  );
}
