import { useRef, useState } from 'preact/hooks';
import { api, type PastChange, type PastVersion } from '#api';
import { hexDump, utf8 } from '../api/bytes';
import { leaseName } from '../api/leases';
import { What, When, Who } from '../changes/cells';
import { usePages } from '../coordination/usePages';
import { Confirm } from '../parts/Dialog';
import { hit } from '../search/links';
import { count, size, t } from '../text';
import { DiffView } from './DiffView';
import { formOf, show } from './valueFormats';

const DUMP_ROWS_MAX = 256;
const STEP = 20;

function text(value: Uint8Array | undefined): string {
  if (!value) return '';
  return show(value, formOf(value) === 'json' ? 'json' : 'text') ?? hexDump(value, DUMP_ROWS_MAX);
}

function idOf(change: PastChange): string {
  return `${change.revision} ${change.instance}`;
}

interface Props {
  readonly kind: string;
  /** The history is loaded again when this number changes. */
  readonly version?: number;
  /** The change whose difference is shown first; by default the newest. */
  readonly selected?: PastChange;
  readonly restored?: () => void;
}

/** The retained history of a name: who made each change, its difference, and a way back. */
export function HistoryView(props: Props & { name: Uint8Array }) {
  const { kind, name } = props;
  const [chosenId, setChosenId] = useState(props.selected ? idOf(props.selected) : '');
  const [restoring, setRestoring] = useState<PastVersion | null>(null);
  const compacted = useRef(0);
  const past = usePages(async (limit, page) => {
    const response = await api.changes.versions({ kind, name, limit, page });
    compacted.current = response.compactedRevision;
    return { items: response.versions, next: response.nextPage };
  }, String(props.version), STEP, false);

  async function restore({ change, currentRevision }: PastVersion): Promise<void> {
    try {
      await api.changes.restore({ kind, name, instance: change.instance, revision: change.revision, currentRevision });
    } finally {
      // After a conflict, the user must see the other change.
      await past.reload();
    }
    setChosenId('');
    props.restored?.();
  }

  if (past.failure) return <p class="failure" role="alert">{past.failure}</p>;
  if (!past.items) return <p class="quiet">{t('loading')}</p>;
  const chosen = past.items.find((each) => idOf(each.change) === chosenId) ?? past.items[0];
  return (
    <div class="history">
      <div class="wide-table">
        <table>
          <thead>
            <tr>
              <th class="number">{t('history.revision')}</th>
              <th>{t('audit.when')}</th>
              <th>{t('changes.by')}</th>
              <th>{t('history.what')}</th>
              <th class="number">{t('entry.size')}</th>
              <td />
            </tr>
          </thead>
          <tbody>
            {past.items.map((each) => (
              <tr key={idOf(each.change)} class={each === chosen ? 'chosen' : ''}>
                <td class="number">
                  <button type="button" aria-pressed={each === chosen} onClick={() => setChosenId(idOf(each.change))}>
                    {count(each.change.revision)}
                  </button>
                </td>
                <td><When of={each.change} /></td>
                <td><Who of={each.change} /></td>
                <td>
                  <What of={each.change} />
                  {each.lease !== '0' && <small class="quiet"> {t('entry.lease')} {leaseName(each.lease)}</small>}
                </td>
                <td class="number">{each.value ? size(each.value.length) : '–'}</td>
                <td>
                  {each.change.revision === each.currentRevision
                    ? <span class="quiet">{t('history.current')}</span>
                    : each.value && (
                      <button type="button" onClick={() => setRestoring(each)}>{t('history.restore')}</button>
                    )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {past.hasMore ? <button type="button" onClick={past.more}>{t('changes.older')}</button> : (
        <p class="quiet">
          {compacted.current > 0 ? t('history.compacted', { revision: count(compacted.current) }) : t('history.all')}
        </p>
      )}
      {chosen && (
        <>
          <h3>{t('history.at', { revision: count(chosen.change.revision) })}</h3>
          <DiffView before={text(chosen.previousValue)} after={text(chosen.value)} />
        </>
      )}
      {restoring && (
        <Confirm
          title={t('history.restoreTitle')}
          body={t('history.restoreBody', { name: hit(kind, name).label, revision: count(restoring.change.revision) })}
          action={t('history.restore')}
          run={() => restore(restoring)}
          close={() => setRestoring(null)}
        />
      )}
    </div>
  );
}

/** A history that is loaded when the user opens it. */
export function FoldedHistory(props: Props & { name: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{t('entry.history')}</summary>
      {isOpen && <HistoryView {...props} name={utf8(props.name)} />}
    </details>
  );
}
