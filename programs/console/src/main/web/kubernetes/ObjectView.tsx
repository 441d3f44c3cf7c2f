import { useState } from 'preact/hooks';
import { api, type ObjectRevision } from '#api';
import { visible } from '../api/bytes';
import { DiffView } from '../keys/DiffView';
import { yamlPieces } from '../keys/yaml';
import { Age } from '../parts/Age';
import { Confirm } from '../parts/Dialog';
import { count, t } from '../text';
import { ObjectTable } from './ObjectTable';
import { Rollout } from './Rollout';
import { useFollowed } from './useFollowed';

const STEP = 10;
const COLOURED_MAX = 100_000;

interface Named {
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
}

function what(change: ObjectRevision): string {
  if (change.type === 'DELETED') return t('history.deleted');
  return change.type === 'ADDED' ? t('history.created') : t('history.changed');
}

function text(change: ObjectRevision | undefined): string {
  return !change || change.type === 'DELETED' ? '' : change.yaml;
}

function History(props: { of: Named; changes: readonly ObjectRevision[]; limit: number; more: () => void }) {
  const { changes } = props;
  const [chosen, setChosen] = useState(0);
  const [restored, setRestored] = useState(0);
  const index = Math.max(0, changes.findIndex((each) => each.revision === chosen));
  return (
    <section class="panel" data-test="history">
      <h2>{t('kubernetes.history')}</h2>
      <table>
        <thead>
          <tr>
            <th class="number">{t('history.revision')}</th>
            <th>{t('history.what')}</th>
            <th>{t('kubernetes.time')}</th>
            <th>{t('kubernetes.user')}</th>
            <th />
          </tr>
        </thead>
        <tbody>
          {changes.slice(0, props.limit).map((each, i) => (
            <tr key={each.revision} class={i === index ? 'chosen' : ''}>
              <td class="number">
                <button type="button" aria-pressed={i === index} onClick={() => setChosen(each.revision)}>
                  {count(each.revision)}
                </button>
              </td>
              <td>{what(each)}</td>
              <td><Age millis={each.timeMillis} /></td>
              <td><bdi>{visible(each.user)}</bdi></td>
              <td>
                {i > 0 && each.type !== 'DELETED' && (
                  <button type="button" onClick={() => setRestored(each.revision)}>{t('kubernetes.restore')}</button>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {changes.length > props.limit && (
        <button type="button" onClick={props.more}>{t('leases.show', { count: STEP })}</button>
      )}
      <h3>{t('history.at', { revision: count(changes[index]?.revision ?? 0) })}</h3>
      <DiffView before={text(changes[index + 1])} after={text(changes[index])} />
      {restored > 0 && (
        <Confirm
          title={t('kubernetes.restoreTitle', { name: props.of.name, revision: count(restored) })}
          body={t('kubernetes.restoreBody')}
          action={t('kubernetes.restore')}
          run={async () => {
            await api.kubernetes.restore({ ...props.of, revision: restored });
            setChosen(0);
          }}
          close={() => setRestored(0)}
        />
      )}
    </section>
  );
}

/** One object with its events and its history, also if it is deleted. */
export function ObjectView(props: { of: Named }) {
  const { resource, namespace, name } = props.of;
  const [limit, setLimit] = useState(STEP);
  // One more than is shown, for the differences of the oldest.
  const found = useFollowed(() => api.kubernetes.history({ ...props.of, limit: limit + 1 }), 1_000, String(limit));
  const changes = found.value?.changes ?? [];
  const latest = changes[0];
  const kind = /^kind: (\S+)$/m.exec(latest?.yaml ?? '')?.[1];
  const isGone = latest?.type === 'DELETED';
  return (
    <>
      <section class="panel" data-test="object">
        <h2>
          {kind ?? resource} <bdi class="mono">{visible(namespace ? `${namespace}/${name}` : name)}</bdi>
          {isGone && <span class="bad"> {t('history.deleted')}</span>}
        </h2>
        {found.failure && <p class="failure" role="alert">{found.failure}</p>}
        {latest && !isGone && resource === 'deployments.apps' && <Rollout namespace={namespace} name={name} />}
        {latest && (
          <details open={resource !== 'deployments.apps'}>
            <summary>YAML</summary>
            <pre class="diff object-yaml">
              {latest.yaml.length > COLOURED_MAX ? latest.yaml : yamlPieces(latest.yaml).map((piece, i) => (
                <span key={i} class={`json-${piece.kind}`}>{piece.text}</span>
              ))}
            </pre>
          </details>
        )}
      </section>
      {kind && (
        <section class="panel object-events" data-test="events">
          <h2>{t('kubernetes.events')}</h2>
          <ObjectTable
            resource="events"
            namespace={namespace}
            fieldSelector={`involvedObject.kind=${kind},involvedObject.name=${name}`}
          />
        </section>
      )}
      {latest && <History of={props.of} changes={changes} limit={limit} more={() => setLimit(limit + STEP)} />}
    </>
  );
}
