import { useState } from 'preact/hooks';
import { api, type HeldLock, type HeldLockKind } from '#api';
import { keyText } from '../api/bytes';
import { parameters, replace } from '../app/route';
import { ownTeam, scope } from '../app/scope';
import { Empty } from '../parts/Empty';
import { count, language, t } from '../text';
import { LOCK_LIMITS_ZH } from '../text/lockLimits';
import { term } from '../text/terms';
import { Counters } from './Counters';
import { Detail } from './Detail';
import { Claimant, StartTime } from './Holders';
import { kindTitle, nativeKind, type Named } from './kinds';
import { Sessions } from './Sessions';
import { usePages } from './usePages';

const STEP = 100;

function Row(props: { of: HeldLock; isChosen: boolean; choose: () => void }) {
  const { of } = props;
  const [holder] = of.holders;
  const waiting = of.hasUnknownWaiters ? (of.waitingTotal > 0 ? `≥ ${of.waitingTotal}` : '?') : count(of.waitingTotal);
  return (
    <tr class={props.isChosen ? 'chosen' : ''} data-resource={keyText(of.name)}>
      <td class="mono">
        <button type="button" class="link" aria-pressed={props.isChosen} onClick={props.choose}>
          <bdi>{keyText(of.name)}</bdi>
        </button>
      </td>
      <td>
        {kindTitle(of.kind)} {!nativeKind(of.kind) && <small class="quiet tail">{term(of.recipe)}</small>}
        {of.database > 0 && <small class="quiet"> {t('redisLocks.database')} {of.database}</small>}
      </td>
      <td>
        {holder ? <Claimant of={holder} /> : <span class="quiet">{t('locks.free')}</span>}
        {of.holdersTotal > 1 && (
          <small class="quiet"> {t('locks.others', { count: count(of.holdersTotal - 1) })}</small>
        )}
      </td>
      <td class="number">{holder && holder.token !== '0' ? holder.token : '–'}</td>
      <td>{holder ? <StartTime millis={holder.sinceMillis} /> : '–'}</td>
      <td
        class={`number ${of.waitingTotal > 0 ? 'warn' : 'quiet'}`}
        title={of.hasUnknownWaiters ? t('locks.unknownWaiters') : undefined}
      >
        {waiting}
      </td>
    </tr>
  );
}

/** Says which locks and waiting clients the list cannot know. */
function Limits(props: { of: readonly HeldLockKind[] }) {
  const limited = props.of.filter((each) => each.convention || each.missingWaiters);
  return limited.length === 0 ? null : (
    <details class="quiet footnote">
      <summary>{t('locks.limits')}</summary>
      {limited.map((each) => (
        <p key={each.kind}>
          <strong>{kindTitle(each.kind)}:</strong>{' '}
          {(language.value === 'zh' && LOCK_LIMITS_ZH[each.kind]) || `${each.convention} ${each.missingWaiters}`}
        </p>
      ))}
    </details>
  );
}

function Locks(props: { chosen: Named | null; choose: (of: Named | null) => void }) {
  const [kind, setKind] = useState('');
  const [kinds, setKinds] = useState<readonly HeldLockKind[]>([]);
  // A member of a team gets only its own locks anyway, and not all of them have the team in their names.
  const [text, setText] = useState(ownTeam.peek() ? '' : scope.peek().team);
  const found = usePages(async (limit, page) => {
    const response = await api.heldLocks.list({ kinds: kind ? [kind] : [], text, limit, page });
    if (!kind) setKinds(response.kinds);
    return { items: response.locks, next: response.nextPage };
  }, `${kind} ${text}`, STEP);
  const isChosen = (of: HeldLock): boolean =>
    keyText(of.name) === props.chosen?.name && [of.kind, ''].includes(props.chosen.kind);
  return (
    <section class="panel" data-test="resources">
      <h2>{t('locks.title')}</h2>
      <div class="bar filters">
        <label>
          {t('services.filter')}
          <input type="search" value={text} spellcheck={false} onInput={(e) => setText(e.currentTarget.value)} />
        </label>
        <label>
          {t('locks.kind')}
          <select value={kind} onChange={(event) => setKind(event.currentTarget.value)}>
            <option value="">{t('locks.all')}</option>
            {kinds.map((each) => <option key={each.kind} value={each.kind}>{kindTitle(each.kind)}</option>)}
          </select>
        </label>
      </div>
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      {found.items?.length === 0 && !found.hasMore && (kind || text
        ? <p class="quiet">{t('locks.noMatch')}</p>
        : <Empty text={t('locks.none')} commands="locks" />)}
      {found.items && found.items.length > 0 && (
        <div class="wide-table">
          <table>
            <thead>
              <tr>
                <th>{t('locks.name')}</th>
                <th>{t('locks.kind')}</th>
                <th>{t('locks.holder')}</th>
                <th class="number">{t('locks.token')}</th>
                <th>{t('locks.since')}</th>
                <th class="number">{t('locks.waiting')}</th>
              </tr>
            </thead>
            <tbody>
              {found.items.map((each) => (
                <Row
                  key={`${each.kind} ${each.database} ${keyText(each.name)}`}
                  of={each}
                  isChosen={isChosen(each)}
                  choose={() => props.choose(isChosen(each) ? null : { kind: each.kind, name: keyText(each.name) })}
                />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {found.hasMore && (
        <p class="notice">
          {t('locks.unread')} <button type="button" onClick={found.more}>{t('space.more')}</button>
        </p>
      )}
      <Limits of={kinds.filter((each) => !kind || each.kind === kind)} />
    </section>
  );
}

/** The locks of all protocols with their holders and waiting clients, and the native API's sessions and counters. */
export function Coordination() {
  const name = parameters.value.get('name');
  const chosen = name ? { kind: parameters.value.get('kind')?.toLowerCase() ?? '', name } : null;
  const choose = (of: Named | null): void => replace('coordination', { ...of });
  return (
    <>
      <Locks chosen={chosen} choose={choose} />
      {chosen && <Detail key={`${chosen.kind} ${chosen.name}`} {...chosen} />}
      <Sessions choose={choose} />
      <Counters />
    </>
  );
}
