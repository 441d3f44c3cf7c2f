import { useEffect, useState } from 'preact/hooks';
import { api, type ActivityUseResponse, type NameUse } from '#api';
import { utf8 } from '../api/bytes';
import { APPLICATION, user } from '../api/gateway';
import { Age } from '../parts/Age';
import { useLatest } from '../parts/useLatest';
import { useLoaded } from '../parts/useLoaded';
import { count, dateTime, t } from '../text';
import { Client, clientName, Coverage, hasGaps, nameLabel, Table } from './parts';

const PERIOD_MILLIS = 3_000;
const RECENT_MILLIS = 24 * 3_600_000;

/** The names that the warning before a deletion examines, and the clients that it names. */
const EXAMINED_MAX = 100;
const NAMED_MAX = 5;

/** A name of some kind, or all names with a prefix. */
export interface Subject {
  readonly kind: string;
  readonly name: string | Uint8Array;
  readonly isPrefix?: boolean;
}

function requestOf({ kind, name, isPrefix = false }: Subject) {
  return { kind, name: typeof name === 'string' ? utf8(name) : name, isPrefix };
}

/** Returns what a client does with a name, in the words of its kind: it consumes a topic, and watches a key. */
export function verbOf({ type, name: { kind } }: Pick<NameUse, 'type' | 'name'>): string {
  if (kind === 'service' && type !== 'WRITE' && type !== 'UNSPECIFIED') return t(`use.service.${type}`);
  if (kind === 'topic' && (type === 'WRITE' || type === 'FOLLOW')) return t(`use.topic.${type}`);
  if (kind === 'database' && type === 'HOLD') return t('use.database.HOLD');
  return t(`use.${type}`);
}

/** The page that shows a name has always just read it. What other users have read in the console is listed. */
function isOwnLook({ client, type }: NameUse): boolean {
  return client.application === APPLICATION && client.user === user.value && (type === 'READ' || type === 'FOLLOW');
}

function Row({ of }: { of: NameUse }) {
  const { isPrefix, isSummary } = of.name;
  return (
    <tr>
      <td><Client of={of.client} /></td>
      <td>
        <span class={`use-type ${of.type}`}>{verbOf(of)}</span>{' '}
        {isPrefix && (
          <small class="quiet">
            <bdi>{t(isSummary ? 'use.maybe' : 'use.byPrefix', { prefix: nameLabel(of.name) })}</bdi>
          </small>
        )}
      </td>
      <td>{of.open > 0 ? <span class="good">{t('use.now')}</span> : <Age millis={of.lastMillis} />}</td>
      <td class="number">{count(of.requests)}</td>
    </tr>
  );
}

/** The clients of all protocols that read, write, follow or hold a name, updated live. */
export function Use(props: Subject) {
  const { value, failure } = useLatest(() => api.activity.use(requestOf(props)), PERIOD_MILLIS);
  return (
    <div data-test="use">
      {failure && <p class="failure" role="alert">{failure}</p>}
      {value && (
        <>
          <Table
            titles={[t('overview.client'), t('use.how'), t('use.last'), `#${t('use.requests')}`]}
            none={t(hasGaps(value.coverage) ? 'use.noneKnown' : value.isRestricted ? 'use.noneVisible' : 'use.none')}
            rows={value.uses.filter((each) => !isOwnLook(each)).map((each, i) => <Row key={i} of={each} />)}
          />
          <Coverage of={value.coverage} />
        </>
      )}
    </div>
  );
}

export function UsePanel(props: Subject) {
  return <section class="panel"><h2>{t('use.title')}</h2><Use {...props} /></section>;
}

/** The use of a name, which is loaded when the user opens it. */
export function FoldedUse(props: Subject) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{t('use.title')}</summary>
      {isOpen && <Use {...props} />}
    </details>
  );
}

async function recentUses(subjects: readonly Subject[], isOver: () => boolean): Promise<ActivityUseResponse[]> {
  const responses = [];
  for (const each of subjects.slice(0, EXAMINED_MAX)) {
    if (isOver()) break;
    responses.push(await api.activity.use({ ...requestOf(each), periodMillis: RECENT_MILLIS, withoutTools: true }));
  }
  return responses;
}

/**
 * Warns before a deletion if applications have used any of the names in the last day.
 *
 * @param checked is called when the user can see the result, or the reason why there is none
 */
export function RecentUse(props: { of: readonly Subject[]; checked: () => void }) {
  const { value, failure } = useLoaded((isOver) => recentUses(props.of, isOver), '');
  useEffect(() => void ((value || failure) && props.checked()), [value, failure]);
  if (failure) return <p class="notice" data-test="recent-use">{t('use.checkFailed', { why: failure })}</p>;
  if (!value) return <p class="quiet" aria-busy="true">{t('use.checking')}</p>;
  // The newest use of each client and type stands for the others.
  const sorted = value.flatMap((each) => each.uses).sort((a, b) => a.lastMillis - b.lastMillis);
  const uses = [...new Map(sorted.map((each) => [`${clientName(each.client)} ${each.type}`, each])).values()]
    .sort((a, b) => b.lastMillis - a.lastMillis);
  if (uses.length === 0) {
    const isUnsure = props.of.length > EXAMINED_MAX || value.some((each) => hasGaps(each.coverage));
    const time = dateTime(Math.max(...value.map((each) => each.coverage.sinceMillis)));
    const none = props.of.some((each) => each.kind === 'service') ? 'use.notRecorded' : 'use.notRecently';
    return (
      <p class={isUnsure ? 'notice' : 'quiet'} data-test="recent-use">
        {isUnsure ? t('use.noneKnown') : t(none, { time })}
      </p>
    );
  }
  return (
    <div class="notice recent-use" data-test="recent-use">
      <strong>{t('use.recently')}</strong>
      {uses.slice(0, NAMED_MAX).map((each, i) => (
        <div key={i}>
          <bdi>{clientName(each.client)}</bdi> {verbOf(each)}{each.name.isSummary && ` (${t('use.perhaps')})`}:{' '}
          {each.open > 0 ? t('use.now') : <Age millis={each.lastMillis} />}
        </div>
      ))}
      {uses.length > NAMED_MAX && <div>{t('leases.more', { count: count(uses.length - NAMED_MAX) })}</div>}
    </div>
  );
}
