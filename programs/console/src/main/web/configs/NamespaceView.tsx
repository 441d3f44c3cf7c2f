import { useEffect, useRef, useState } from 'preact/hooks';
import { api, type ConfigNamespace, type ListedNamespace, type NamespaceDescription } from '#api';
import { visible } from '../api/bytes';
import { reason, user } from '../api/gateway';
import { address } from '../app/route';
import { useRefresh } from '../parts/useRefresh';
import { count, t } from '../text';
import { Use } from '../use/Use';
import { CanaryView } from './Canaries';
import { Clients } from './Clients';
import { AcrossEnvironments } from './Comparison';
import { DraftView } from './DraftView';
import { Failure } from './fields';
import { editOf, FileEditor, type Edit } from './FileEditor';
import { FileView, FormChoice } from './FileView';
import { NoteLine } from './NoteLine';
import { PARTS, pathOf } from './path';
import { ReleaseHistory } from './ReleaseHistory';
import { SettingsForm } from './SettingsForm';

const FOLLOW_MILLIS = 1_000;
const UNSAVED_MAX = 20;
const TABS = ['content', 'clients', 'use', 'history', 'environments', 'settings'] as const;

/** What can be done with one namespace, or with several at once. */
export const OPERATIONS = ['clone', 'export', 'delete'] as const;
export type Operation = (typeof OPERATIONS)[number];

/** The open edits by user and path. They stay while the user looks at other namespaces or pages. */
const unsaved = new Map<string, Edit>();

function useEdit(namespace: ConfigNamespace): [Edit | undefined, (edit?: Edit) => void] {
  const key = `${user.value} ${pathOf(namespace)}`;
  const [edit, setEdit] = useState(unsaved.get(key));
  return [
    edit,
    (next) => {
      unsaved.delete(key);
      if (next) unsaved.set(key, next);
      if (unsaved.size > UNSAVED_MAX) unsaved.delete(unsaved.keys().next().value ?? '');
      setEdit(next);
    },
  ];
}

function listed(
  namespace: ConfigNamespace,
  { release, draft, canaries, reports }: NamespaceDescription,
): ListedNamespace {
  return {
    namespace,
    release: release?.release ?? 0,
    hasDraft: !!draft,
    canaries: canaries.length,
    clients: reports.length,
  };
}

function Facts({ namespace, of }: { namespace: ConfigNamespace; of: NamespaceDescription | null }) {
  const parent = of?.settings.parent;
  return (
    <dl class="facts">
      {PARTS.map((each) => (
        <div key={each}>
          <dt>{t(`configs.${each}`)}</dt>
          <dd>
            <bdi>{visible(namespace[each])}</bdi>
          </dd>
        </div>
      ))}
      {of?.release && (
        <div>
          <dt>{t('configs.format')}</dt>
          <dd>{of.release.file.format.toLowerCase()}</dd>
        </div>
      )}
      {parent && (
        <div>
          <dt>{t('settings.parent')}</dt>
          <dd>
            <a href={address('configs', { name: pathOf(parent) })}>{visible(pathOf(parent))}</a>
          </dd>
        </div>
      )}
      {of?.settings.description && (
        <div>
          <dt>{t('settings.description')}</dt>
          <dd>
            <bdi>{visible(of.settings.description)}</bdi>
          </dd>
        </div>
      )}
    </dl>
  );
}

/** One namespace, updated live: its release, canaries, draft, clients, history and settings. */
export function NamespaceView(props: {
  namespace: ConfigNamespace;
  operate: (operation: Operation, on: ListedNamespace) => void;
  /** Is called when something has changed that the list of namespaces shows. */
  changed: () => void;
}) {
  const { namespace } = props;
  const [found, setFound] = useState<NamespaceDescription | null>(null);
  const [failure, setFailure] = useState('');
  const [tab, setTab] = useState<(typeof TABS)[number]>('content');
  const [edit, setEdit] = useEdit(namespace);
  const loads = useRef({ started: 0, shown: 0 });

  async function reload(): Promise<void> {
    const number = ++loads.current.started;
    try {
      const fresh = await api.configs.describe({ namespace });
      // A slow response from before a change must not replace the response from after it.
      if (number < loads.current.shown) return;
      loads.current.shown = number;
      setFound(fresh);
      setFailure('');
    } catch (error) {
      setFailure(reason(error));
    }
  }
  useRefresh(reload, FOLLOW_MILLIS, []);

  const release = found?.release;
  useEffect(props.changed, [release?.release, found?.draft?.draft, found?.canaries.length]);
  const shared = found && { namespace, description: found, reload };
  return (
    <section class="panel" data-test="namespace">
      <div class="bar">
        <h2 class="grow">
          <bdi class="mono key-name">{visible(namespace.name)}</bdi>
          {found?.settings.public && (
            <span class="mark" title={t('settings.public')}>
              {t('configs.public')}
            </span>
          )}
          {found?.settings.schema && (
            <span class="mark" title={t('settings.schemaHint')}>
              {t('settings.schema')}
            </span>
          )}
        </h2>
        {found &&
          OPERATIONS.map((each) => (
            <button
              key={each}
              type="button"
              class={each === 'delete' ? 'danger' : ''}
              disabled={!release && (each !== 'delete' || found.canaries.length === 0)}
              onClick={() => props.operate(each, listed(namespace, found))}
            >
              {t(`${each}.open`)}
            </button>
          ))}
      </div>
      <Facts namespace={namespace} of={found} />
      <Failure of={failure} />
      {!found && !failure && (
        <p class="quiet" aria-busy="true">
          {t('loading')}
        </p>
      )}
      {found && (
        <div class="tabs" role="tablist">
          {TABS.map((each) => (
            <button key={each} type="button" role="tab" aria-selected={each === tab} onClick={() => setTab(each)}>
              {t(`configs.tab.${each}`)}
              {each === 'clients' && <small class="quiet"> {count(found.reports.length)}</small>}
            </button>
          ))}
        </div>
      )}
      {shared && tab === 'content' && (
        <>
          {found.draft && <DraftView key={found.draft.draft} {...shared} of={found.draft} />}
          {found.canaries.map((each) => (
            <CanaryView
              key={each.release.release}
              {...shared}
              of={each}
              edit={edit ? undefined : () => setEdit(editOf(namespace, found, each))}
            />
          ))}
          {edit ? (
            <FileEditor
              {...shared}
              edit={edit}
              change={setEdit}
              done={() => reload().then(() => setEdit())}
              cancel={() => setEdit()}
            />
          ) : (
            <>
              <div class="bar">
                <span class="grow">
                  {release && <strong>{t('configs.current', { release: release.release })} </strong>}
                  {release ? <NoteLine of={release.note} /> : <span class="quiet">{t('configs.noRelease')}</span>}
                </span>
                {release && <FormChoice of={release.file} />}
                <button type="button" class="primary" onClick={() => setEdit(editOf(namespace, found))}>
                  {t('edit')}
                </button>
              </div>
              {release && (
                <div data-test="config-text">
                  <FileView of={release.file} />
                </div>
              )}
            </>
          )}
        </>
      )}
      {found && tab === 'clients' && <Clients of={found} />}
      {tab === 'use' && <Use kind="config" name={pathOf(namespace)} />}
      {shared && tab === 'history' && <ReleaseHistory {...shared} />}
      {found && tab === 'environments' && <AcrossEnvironments key={release?.release} namespace={namespace} />}
      {shared && tab === 'settings' && <SettingsForm {...shared} />}
    </section>
  );
}
