import { useRef, useState } from 'preact/hooks';
import { api, type PastChange } from '#api';
import { visible } from '../api/bytes';
import { scope } from '../app/scope';
import { usePages } from '../coordination/usePages';
import { HistoryView } from '../keys/HistoryView';
import { useLoading } from '../parts/Loading';
import { hit } from '../search/links';
import { t } from '../text';
import { What, When, Who } from './cells';

const STEP = 100;
const MINUTES = [15, 60, 1440, 4320] as const;
const WITH_VERSIONS = ['key', 'znode', 'consul-key', 'service'] as const;
const KINDS = [...WITH_VERSIONS, 'config', 'cluster'] as const;

/** One change, which can be opened to show the history of its name. */
function Row({ of, restored }: { of: PastChange; restored: () => void }) {
  const [isOpen, setOpen] = useState(false);
  const { label, href } = hit(of.kind, of.name);
  const kind = KINDS.find((each) => each === of.kind);
  return (
    <>
      <tr data-test="change">
        <td><When of={of} /></td>
        <td>{kind ? t(`changes.kind.${kind}`) : of.kind}</td>
        <td class="mono key-name"><bdi>{href ? <a href={href}>{label}</a> : label}</bdi></td>
        <td><What of={of} /> <small class="quiet"><bdi>{visible(of.detail)}</bdi></small></td>
        <td><Who of={of} /></td>
        <td>
          {WITH_VERSIONS.some((each) => each === kind) && (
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

/** The recent changes of all features. The list does not refresh itself, so that rows stay where they are. */
export function Changes() {
  const [minutes, setMinutes] = useState<number>(MINUTES[0]);
  const [kind, setKind] = useState('');
  const [user, setUser] = useState('');
  const incomplete = useRef<readonly string[]>([]);
  const filter = { periodMillis: minutes * 60_000, team: scope.peek().team, kind, user };
  const found = usePages(async (limit, page) => {
    const response = await api.changes.list({ ...filter, limit, page });
    incomplete.current = [...(page ? incomplete.current : []), ...response.incompleteKinds];
    return { items: response.changes, next: response.nextPage };
  }, JSON.stringify(filter), STEP, false);
  const reload = (): void => void found.reload();
  const short = KINDS.filter((each) => incomplete.current.includes(each)).map((each) => t(`changes.kind.${each}`));
  useLoading(!found.items && !found.failure);
  return (
    <section class="panel" data-test="changes">
      <h2>
        {t('changes.title')}
        <button type="button" class="aside" onClick={reload}>{t('reload')}</button>
      </h2>
      <div class="bar">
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
            {KINDS.map((each) => <option key={each} value={each}>{t(`changes.kind.${each}`)}</option>)}
          </select>
        </label>
        <label>
          {t('changes.by')}
          <input value={user} autocomplete="off" onInput={(event) => setUser(event.currentTarget.value)} />
        </label>
      </div>
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      {short.length > 0 && <p class="notice">{t('changes.incomplete', { kinds: short.join(', ') })}</p>}
      {found.items?.length === 0 && !found.hasMore && <p class="quiet">{t('changes.none')}</p>}
      {found.items && found.items.length > 0 && (
        <div class="wide-table">
          <table>
            <thead>
              <tr>
                <th>{t('audit.when')}</th>
                <th>{t('changes.kind')}</th>
                <th>{t('locks.name')}</th>
                <th>{t('history.what')}</th>
                <th>{t('changes.by')}</th>
                <td />
              </tr>
            </thead>
            <tbody>
              {found.items.map((each) => <Row key={JSON.stringify(each)} of={each} restored={reload} />)}
            </tbody>
          </table>
        </div>
      )}
      {found.hasMore && <button type="button" onClick={found.more}>{t('changes.older')}</button>}
    </section>
  );
}
