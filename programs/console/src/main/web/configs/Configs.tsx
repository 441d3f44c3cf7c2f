import { useState } from 'preact/hooks';
import { api, type ConfigNamespace, type ListedNamespace } from '#api';
import { visible } from '../api/bytes';
import { parameters, replace } from '../app/route';
import { usePages, type Page } from '../coordination/usePages';
import { Empty } from '../parts/Empty';
import { count, t } from '../text';
import { ImportDialog } from './ImportDialog';
import { NamespaceView } from './NamespaceView';
import { NewNamespace } from './NewNamespace';
import { namespaceOf, pathOf } from './path';
import { DEFAULT, treeOf, type Application } from './tree';

const STEP = 300;

/** With more namespaces, applications are closed at first. */
const OPEN_MAX = 40;

/** Returns the namespaces whose path contains a text. A page can have fewer than `limit`. */
async function namespaces(part: string, limit: number, page: string): Promise<Page<ListedNamespace>> {
  const found = await api.configs.list({ limit, page });
  return { items: found.namespaces.filter((each) => pathOf(each.namespace).includes(part)), next: found.nextPage };
}

function choose(namespace: ConfigNamespace): void {
  replace('configs', { name: pathOf(namespace) });
}

function Leaf(props: { of: ListedNamespace; chosen: string }) {
  const { of } = props;
  const path = pathOf(of.namespace);
  return (
    <li class={path === props.chosen ? 'chosen' : ''} data-namespace={path}>
      <button type="button" class="link mono" aria-current={path === props.chosen} onClick={() => choose(of.namespace)}>
        <bdi>{visible(of.namespace.name)}</bdi>
      </button>
      {of.namespace.cluster !== DEFAULT && (
        <bdi class="mark">{t('configs.inCluster', { name: visible(of.namespace.cluster) })}</bdi>
      )}
      {of.hasDraft && <span class="mark">{t('configs.draft')}</span>}
      {of.canaries > 0 && <span class="mark warn">{t('configs.canary')}</span>}
      <small class="quiet aside">
        {of.clients > 0 && `${t('configs.clientCount', { count: count(of.clients) })} · `}
        {of.release > 0 ? t('configs.current', { release: of.release }) : t('configs.unreleased')}
      </small>
    </li>
  );
}

function Branch(props: { of: Application; chosen: string; isOpen: boolean }) {
  const { organisation, name, environments } = props.of;
  return (
    <details open={props.isOpen || props.chosen.startsWith(`${organisation}/${name}/`)} data-application={name}>
      <summary title={t('configs.application')}>
        {organisation !== DEFAULT && <bdi class="quiet">{visible(organisation)} / </bdi>}
        <bdi><strong>{visible(name)}</strong></bdi>
      </summary>
      {environments.map((each) => (
        <details key={each.name} open data-environment={each.name}>
          <summary title={t('configs.environment')}><bdi>{visible(each.name)}</bdi></summary>
          <ul>{each.namespaces.map((of) => <Leaf key={pathOf(of.namespace)} of={of} chosen={props.chosen} />)}</ul>
        </details>
      ))}
    </details>
  );
}

/** The namespaces by application and environment, and the selected one. */
export function Configs() {
  const chosen = parameters.value.get('name') ?? '';
  const [part, setPart] = useState('');
  const [dialog, setDialog] = useState<'new' | 'import' | null>(null);
  const found = usePages((limit, page) => namespaces(part, limit, page), part, STEP);
  const namespace = namespaceOf(chosen);
  const listed = found.items ?? [];
  const isEmpty = found.items?.length === 0 && !part;
  const ofDialog = {
    beside: namespace,
    close: () => setDialog(null),
    released: (first: ConfigNamespace) => {
      setDialog(null);
      choose(first);
      void found.reload();
    },
  };
  return (
    <div class={isEmpty && !namespace ? '' : 'columns config-columns'}>
      <section class="panel config-tree" data-test="configs">
        <div class="bar">
          <input
            type="search"
            aria-label={t('configs.filter')}
            placeholder={t('configs.filter')}
            value={part}
            spellcheck={false}
            onInput={(event) => setPart(event.currentTarget.value)}
          />
          <button type="button" onClick={() => setDialog('import')}>{t('import.open')}</button>
          <button type="button" class="primary" onClick={() => setDialog('new')}>{t('configs.new')}</button>
        </div>
        {found.failure && <p class="failure" role="alert">{found.failure}</p>}
        {isEmpty && <Empty text={t('configs.none')} commands="configs" />}
        {found.items?.length === 0 && part && <p class="quiet">{t('configs.noMatch')}</p>}
        {listed.length > 0 && <h3>{t('configs.levels')}</h3>}
        {treeOf(listed).map((each) => (
          <Branch
            key={`${each.organisation}/${each.name}`}
            of={each}
            chosen={chosen}
            isOpen={listed.length <= OPEN_MAX}
          />
        ))}
        {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
      </section>
      {namespace && <NamespaceView key={chosen} namespace={namespace} />}
      {!namespace && !isEmpty && <section class="panel"><p class="quiet">{t('configs.choose')}</p></section>}
      {dialog === 'new' && <NewNamespace {...ofDialog} />}
      {dialog === 'import' && <ImportDialog {...ofDialog} />}
    </div>
  );
}
