import { useState } from 'preact/hooks';
import { api, type ListedNamespace } from '#api';
import { visible } from '../api/bytes';
import { parameters, replace } from '../app/route';
import { usePages, type Page } from '../coordination/usePages';
import { count, t } from '../text';
import { NamespaceView } from './NamespaceView';
import { namespaceOf, pathOf } from './path';

const STEP = 100;

/** Returns the namespaces whose path contains a text. A page can have fewer than `limit`. */
async function namespaces(part: string, limit: number, page: string): Promise<Page<ListedNamespace>> {
  const found = await api.configs.list({ limit, page });
  return { items: found.namespaces.filter((each) => pathOf(each.namespace).includes(part)), next: found.nextPage };
}

function Row(props: { of: ListedNamespace; isChosen: boolean; choose: () => void }) {
  const { of } = props;
  const notes = [...(of.hasDraft ? [t('configs.draft')] : []), ...(of.canaries > 0 ? [t('configs.canary')] : [])];
  return (
    <tr class={props.isChosen ? 'chosen' : ''} data-namespace={pathOf(of.namespace)}>
      <td class="mono">
        <button type="button" class="link" aria-pressed={props.isChosen} onClick={props.choose}>
          <bdi>{visible(pathOf(of.namespace))}</bdi>
        </button>
      </td>
      <td class="number">{of.release || '–'}</td>
      <td class="number">{count(of.clients)}</td>
      <td>{notes.join(', ')}</td>
    </tr>
  );
}

/** The namespaces with their releases, and which client has which. */
export function Configs() {
  const [chosen, setChosen] = useState(parameters.peek().get('name') ?? '');
  const [part, setPart] = useState('');
  const found = usePages((limit, page) => namespaces(part, limit, page), part, STEP);
  const namespace = namespaceOf(chosen);
  function choose(path: string): void {
    setChosen(path);
    replace('configs', path ? { name: path } : {});
  }
  return (
    <>
      <section class="panel" data-test="configs">
        <h2>{t('configs.title')}</h2>
        <div class="bar">
          <label>
            {t('configs.filter')}
            <input
              class="mono"
              value={part}
              spellcheck={false}
              onInput={(event) => setPart(event.currentTarget.value)}
            />
          </label>
        </div>
        {found.failure && <p class="failure" role="alert">{found.failure}</p>}
        {found.items?.length === 0 && <p class="quiet">{t('configs.none')}</p>}
        {found.items && found.items.length > 0 && (
          <div class="wide-table">
            <table>
              <thead>
                <tr>
                  <th>{t('configs.namespace')}</th>
                  <th class="number">{t('configs.release')}</th>
                  <th class="number">{t('configs.clients')}</th>
                  <th>{t('configs.notes')}</th>
                </tr>
              </thead>
              <tbody>
                {found.items.map((each) => {
                  const path = pathOf(each.namespace);
                  return (
                    <Row
                      key={path}
                      of={each}
                      isChosen={path === chosen}
                      choose={() => choose(path === chosen ? '' : path)}
                    />
                  );
                })}
              </tbody>
            </table>
          </div>
        )}
        {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
      </section>
      {namespace && <NamespaceView key={chosen} namespace={namespace} />}
    </>
  );
}
