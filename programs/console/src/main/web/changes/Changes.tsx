import { useState } from 'preact/hooks';
import type { PastChange } from '#api';
import { visible } from '../api/bytes';
import { parameters, replace } from '../app/route';
import { scope } from '../app/scope';
import { HistoryView } from '../keys/HistoryView';
import { hit } from '../search/links';
import { WithDates } from '../parts/WithDates';
import { count, dateTime, t } from '../text';
import { What, When, Who } from './cells';
import { foldRoutine, type Routine } from './folding';
import { KINDS, useChanges, type Reading } from './useChanges';

const STEP = 50;
const MINUTES = [15, 60, 1440, 4320] as const;
const WITH_VERSIONS = ['key', 'znode', 'consul-key', 'service'];

function kindOf(name: string): string {
  const kind = KINDS.find((each) => each === name);
  return kind ? t(`changes.kind.${kind}`) : name;
}

/** One change, which can be opened to show the history of its name. */
function Row({ of, restored }: { of: PastChange; restored: () => void }) {
  const [isOpen, setOpen] = useState(false);
  const { label, href } = hit(of.kind, of.name);
  return (
    <>
      <tr data-test="change">
        <td class="mono key-name"><bdi>{href ? <a href={href}>{label}</a> : label}</bdi></td>
        <td><What of={of} /> <small class="quiet"><bdi><WithDates text={visible(of.detail)} /></bdi></small></td>
        <td><When of={of} /></td>
        <td><Who of={of} /></td>
        <td class="tail">{kindOf(of.kind)}</td>
        <td>
          {WITH_VERSIONS.includes(of.kind) && (
            <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>{t('entry.history')}</button>
          )}
        </td>
      </tr>
      {isOpen && (
        <tr>
          <td colSpan={6}><HistoryView kind={of.kind} name={of.name} selected={of} restored={restored} /></td>
        </tr>
      )}
    </>
  );
}

function Table(props: { of: readonly PastChange[]; restored: () => void }) {
  return (
    <div class="wide-table">
      <table>
        <thead>
          <tr>
            <th>{t('locks.name')}</th>
            <th>{t('history.what')}</th>
            <th>{t('audit.when')}</th>
            <th>{t('changes.by')}</th>
            <th>{t('changes.kind')}</th>
            <td />
          </tr>
        </thead>
        <tbody>{props.of.map((each) => <Row key={JSON.stringify(each)} of={each} restored={props.restored} />)}</tbody>
      </table>
    </div>
  );
}

/** The names and folders that change all the time, one row for each. */
function Routines(props: { of: readonly Routine[]; show: (of: Routine) => void }) {
  return (
    <section class="panel" data-test="routines">
      <h2>{t('changes.routine')}</h2>
      <div class="wide-table">
        <table>
          <thead>
            <tr>
              <th>{t('locks.name')}</th>
              <th>{t('changes.kind')}</th>
              <th class="number">{t('nav.changes')}</th>
              <th>{t('changes.last')}</th>
              <th>{t('changes.by')}</th>
              <td />
            </tr>
          </thead>
          <tbody>
            {props.of.slice(0, STEP).map((each, i) => (
              <tr key={i}>
                <td class="mono key-name"><bdi>{each.name}{each.isFolder && '…'}</bdi></td>
                <td>{kindOf(each.changes[0].kind)}</td>
                <td class="number">{count(each.changes.length)}</td>
                <td><When of={each.changes[0]} /> <What of={each.changes[0]} /></td>
                <td><Who of={each.changes[0]} /></td>
                <td><button type="button" onClick={() => props.show(each)}>{t('entry.show')}</button></td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {props.of.length > STEP && <p class="quiet">{t('leases.more', { count: count(props.of.length - STEP) })}</p>}
    </section>
  );
}

/** Says which changes of the period are missing. */
function Gaps(props: { of: readonly Reading[]; more: () => void }) {
  const short = [...new Set(props.of.flatMap((each) => each.incompleteKinds))].map(kindOf);
  const unread = props.of.filter((each) => each.next).map(({ kind, changes }) => {
    const oldest = changes.at(-1);
    return oldest ? t('changes.backTo', { kind: kindOf(kind), time: dateTime(oldest.atMillis) }) : kindOf(kind);
  });
  return (
    <>
      {short.length > 0 && <p class="notice">{t('changes.incomplete', { kinds: short.join(', ') })}</p>}
      {unread.length > 0 && (
        <p class="notice" data-test="unread">
          {t('changes.unread', { kinds: unread.join(', ') })}{' '}
          <button type="button" onClick={props.more}>{t('changes.readOlder')}</button>
        </p>
      )}
    </>
  );
}

/** The recent changes of all features. Routine writes are folded, unless the user filters by name. */
export function Changes() {
  const [minutes, setMinutes] = useState<number>(MINUTES[0]);
  const [kind, setKind] = useState('');
  const [user, setUser] = useState('');
  const [name, setName] = useState(parameters.peek().get('name') ?? '');
  const [shown, setShown] = useState(STEP);
  const found = useChanges({ periodMillis: minutes * 60_000, team: scope.peek().team, kind, user, name });
  const changes = found.changes ?? [];
  const { single, routines } = name ? { single: changes, routines: [] } : foldRoutine(changes);
  function filter(text: string): void {
    setName(text);
    replace('changes', text ? { name: text } : {});
  }
  return (
    <>
      <div class="bar filters">
        <label>
          {t('services.filter')}
          <input type="search" value={name} spellcheck={false} onInput={(event) => filter(event.currentTarget.value)} />
        </label>
        <label>
          {t('changes.period')}
          <select value={minutes} onChange={(event) => setMinutes(Number(event.currentTarget.value))}>
            {MINUTES.map((each) => <option key={each} value={each}>{t(`changes.last.${each}`)}</option>)}
          </select>
        </label>
        <label>
          {t('changes.kind')}
          <select value={kind} onChange={(event) => setKind(event.currentTarget.value)}>
            <option value="">{t('locks.all')}</option>
            {KINDS.map((each) => <option key={each} value={each}>{kindOf(each)}</option>)}
          </select>
        </label>
        <label>
          {t('changes.by')}
          <input value={user} size={12} autocomplete="off" onInput={(event) => setUser(event.currentTarget.value)} />
        </label>
        <button type="button" class="aside" onClick={found.reload}>{t('reload')}</button>
      </div>
      {found.readings && <Gaps of={found.readings} more={found.more} />}
      <section class="panel" data-test="changes">
        <h2>
          {t('changes.title')}
          {routines.length > 0 && (
            <small class="aside quiet">{t('changes.folded', { count: count(changes.length - single.length) })}</small>
          )}
        </h2>
        {found.failure && <p class="failure" role="alert">{found.failure}</p>}
        {found.readings?.every((each) => !each.next) && changes.length === 0 && (
          <p class="quiet">{t('changes.none')}</p>
        )}
        {single.length > 0 && <Table of={single.slice(0, shown)} restored={found.reload} />}
        {single.length > shown && (
          <button type="button" onClick={() => setShown(shown + STEP)}>{t('changes.older')}</button>
        )}
      </section>
      {routines.length > 0 && <Routines of={routines} show={(each) => filter(each.name)} />}
    </>
  );
}
