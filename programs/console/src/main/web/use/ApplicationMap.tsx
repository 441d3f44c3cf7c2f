import { useState } from 'preact/hooks';
import { api, type MappedApplication, type NameUse } from '#api';
import { visible } from '../api/bytes';
import { titleOf } from '../api/traffic';
import { parameters, replace } from '../app/route';
import { ownTeam, scope } from '../app/scope';
import { useLatest } from '../parts/useLatest';
import { count, t } from '../text';
import { drawingOf, idOf } from './drawing';
import { addressOfName, Client, Coverage, hasGaps, kindLabel, KINDS, Name, nameLabel } from './parts';
import { verbOf } from './Use';

const PERIOD_MILLIS = 5_000;
const MINUTES = [15, 60, 1440] as const;
const TYPES = ['READ', 'WRITE', 'FOLLOW', 'HOLD'] as const;
const NAMES_SHOWN = 8;
const STEP = 30;

/** The heights of a name and of an application in the diagram, in pixels. They match the style sheet. */
const NAME_HEIGHT = 24;
const APPLICATION_HEIGHT = 44;

function keyOf(of: MappedApplication): string {
  return `${of.team} ${of.source} ${of.name}`;
}

/** Applications on the left, their names on the right. The pointer highlights what belongs together. */
function Diagram(props: { of: readonly MappedApplication[]; choose: (name: string) => void }) {
  const { applications, names, isCut } = drawingOf(props.of, KINDS);
  const [pointed, setPointed] = useState<{ from?: number; to?: number } | null>(null);
  const height = Math.max(names.length * NAME_HEIGHT, applications.length * APPLICATION_HEIGHT);
  const edges = names.flatMap((name, to) => name.edges.map((edge) => ({ ...edge, to })));
  const lit = edges.filter(({ from, to }) => !pointed || pointed.from === from || pointed.to === to);
  const pointing = (at: typeof pointed) => (
    { onMouseEnter: () => setPointed(at), onMouseLeave: () => setPointed(null) }
  );
  function curve({ from, to, type }: (typeof edges)[number]): string {
    // Lines of different types between the same ends run side by side.
    const shift = 2 * TYPES.findIndex((each) => each === type) - 3;
    const left = ((from + 0.5) * height) / applications.length + shift;
    const right = ((to + 0.5) * height) / names.length + shift;
    return `M0 ${left}C50 ${left} 50 ${right} 100 ${right}`;
  }
  return (
    <section class="panel optional" data-test="diagram">
      <p class="legend">{TYPES.map((each) => <span key={each} class={each}>{t(`use.${each}`)}</span>)}</p>
      <div class="diagram" style={{ height: `${height}px` }}>
        <div>
          {applications.map((each, from) => (
            <button
              key={keyOf(each)}
              type="button"
              class={pointed && !lit.some((edge) => edge.from === from) ? 'dim' : ''}
              onClick={() => props.choose(each.name)}
              {...pointing({ from })}
            >
              <bdi>{visible(each.name)}</bdi>
            </button>
          ))}
        </div>
        <svg viewBox={`0 0 100 ${height}`} preserveAspectRatio="none" role="img" aria-label={t('map.diagram')}>
          {edges.map((edge, i) => (
            <path key={i} class={`${edge.type} ${lit.includes(edge) ? '' : 'dim'}`} d={curve(edge)} />
          ))}
        </svg>
        <div>
          {names.map(({ name }, to) => (
            <a
              key={idOf(name)}
              href={addressOfName(name)}
              class={lit.some((edge) => edge.to === to) ? '' : 'dim'}
              title={nameLabel(name)}
              {...pointing({ to })}
            >
              <small>{kindLabel(name.kind)}</small><bdi class="mono">{nameLabel(name)}</bdi>
            </a>
          ))}
        </div>
      </div>
      {isCut && <p class="warn footnote">{t('map.drawnPartly')}</p>}
    </section>
  );
}

function Application(props: { of: MappedApplication; isWhole: boolean; choose: () => void }) {
  const { of } = props;
  const byName = new Map<string, [NameUse, ...NameUse[]]>();
  const rank = ({ name }: NameUse): number => (KINDS.findIndex((each) => each === name.kind) + 1 || KINDS.length + 1);
  for (const each of of.uses.toSorted((a, b) => rank(a) - rank(b))) {
    if (!byName.get(idOf(each.name))?.push(each)) byName.set(idOf(each.name), [each]);
  }
  const shown = [...byName].slice(0, props.isWhole ? undefined : NAMES_SHOWN);
  return (
    <section class="panel application" data-application={of.name}>
      <h2>
        <bdi class="key-name">{visible(of.name)}</bdi>
        {of.team && <span class="mark">{of.team}</span>}
        {(of.source === 'USER' || of.source === 'ADDRESS') && <small class="quiet">{t(`map.${of.source}`)}</small>}
        <small class="aside quiet">{[...new Set(of.clients.map((each) => titleOf(each.protocol)))].join(', ')}</small>
      </h2>
      <ul>
        {shown.map(([id, uses]) => (
          <li key={id}>
            <small class="quiet">{kindLabel(uses[0].name.kind)}</small>
            <span>
              <Name of={uses[0].name} />
              {uses.map((each, i) => <span key={i} class={`use-type ${each.type}`}>{verbOf(each)}</span>)}
              {uses[0].name.isSummary && <small class="quiet"> {t('map.summary')}</small>}
            </span>
          </li>
        ))}
      </ul>
      {byName.size > shown.length && (
        <button type="button" class="link" onClick={props.choose}>
          {t('leases.show', { count: count(byName.size - shown.length) })}
        </button>
      )}
      <details open={props.isWhole}>
        <summary>{t('map.clients', { count: count(of.clients.length) })}</summary>
        {of.clients.map((each, i) => <Client key={i} of={each} />)}
      </details>
    </section>
  );
}

/** Which services, configuration, topics, locks, databases and keys each application uses. */
export function ApplicationMap() {
  const [minutes, setMinutes] = useState<number>(MINUTES[2]);
  const [shown, setShown] = useState(STEP);
  const application = parameters.value.get('application') ?? '';
  const choose = (name: string): void => replace('map', name ? { application: name } : {});
  const { value, failure } = useLatest(
    () => api.activity.map({ team: scope.peek().team, application, periodMillis: minutes * 60_000 }),
    PERIOD_MILLIS,
    `${minutes} ${application}`,
  );
  const all = value?.applications ?? [];
  const drawn = all.filter((each) => each.uses.length > 0);
  return (
    <>
      <div class="bar filters">
        <label>
          {t('changes.period')}
          <select value={minutes} onChange={(event) => setMinutes(Number(event.currentTarget.value))}>
            {MINUTES.map((each) => <option key={each} value={each}>{t(`changes.last.${each}`)}</option>)}
          </select>
        </label>
        {application && <button type="button" onClick={() => choose('')}>{t('map.all')}</button>}
        <small class="quiet">{t('map.what')} {ownTeam.value && t('use.ownOnly')}</small>
      </div>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {value && <Coverage of={value.coverage} />}
      {value && all.length === 0 && (
        <section class="panel quiet">{t(hasGaps(value.coverage) ? 'use.noneKnown' : 'map.none')}</section>
      )}
      {drawn.length > 0 && <Diagram of={drawn} choose={choose} />}
      <div class={all.length > 1 ? 'applications' : ''}>
        {all.slice(0, shown).map((each) => (
          <Application key={keyOf(each)} of={each} isWhole={application !== ''} choose={() => choose(each.name)} />
        ))}
      </div>
      {all.length > shown && (
        <button type="button" onClick={() => setShown(shown + STEP)}>
          {t('leases.show', { count: Math.min(STEP, all.length - shown) })}
        </button>
      )}
    </>
  );
}
