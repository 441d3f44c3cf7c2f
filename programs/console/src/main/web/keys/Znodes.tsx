import { useEffect, useState } from 'preact/hooks';
import { api, type Znode, type ZnodeAcl } from '#api';
import { visible } from '../api/bytes';
import { reason } from '../api/gateway';
import { address, parameters } from '../app/route';
import { paged, usePages } from '../coordination/usePages';
import { Empty } from '../parts/Empty';
import { count, dateTime, duration, t } from '../text';
import { FoldedUse } from '../use/Use';
import { FoldedHistory } from './HistoryView';
import { isOfClient, topNode } from './spaces';
import { ValueView } from './ValueView';

const STEP = 100;
const EPHEMERALS_SHOWN = 5;

function hexadecimal(decimal: string): string {
  return `0x${BigInt(decimal).toString(16)}`;
}

function addressOf(path: string): string {
  return address('keys', { view: 'znodes', path });
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** The path with a link for each of its nodes. */
function PathLinks(props: { path: string }) {
  const names = props.path.split('/').filter((name) => name !== '');
  return (
    <nav class="mono path" aria-label={t('znodes.path')} data-test="znode-path">
      <a href={addressOf('/')}>/</a>
      {names.map((name, i) => (
        <span key={i}>
          {i > 0 && '/'}
          <a href={addressOf(`/${names.slice(0, i + 1).join('/')}`)}><bdi>{visible(name)}</bdi></a>
        </span>
      ))}
    </nav>
  );
}

function Children(props: { path: string }) {
  const found = usePages(
    (limit, page) => paged(api.znodes.list({ path: props.path, limit, page, statOnly: true }), 'nodes'),
    props.path,
    STEP,
  );
  return (
    <section class="panel" data-test="znodes">
      <PathLinks path={props.path} />
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      {found.items?.length === 0 && props.path !== '/' && <p class="quiet">{t('znodes.none')}</p>}
      {found.items && props.path === '/' && !found.items.some(isOfClient) && (
        <Empty text={t('znodes.empty')} commands="znodes" />
      )}
      {found.items && found.items.length > 0 && (
        <div class="wide-table">
          <table>
            <thead>
              <tr>
                <th>{t('locks.name')}</th>
                <th class="number">{t('znodes.children')}</th>
                <th class="number">{t('znodes.bytes')}</th>
                <th class="number">{t('znodes.version')}</th>
              </tr>
            </thead>
            <tbody>
              {found.items.map((each) => (
                <tr key={each.path}>
                  <td class="mono">
                    <a href={addressOf(each.path)}><bdi>{visible(nameOf(each.path))}</bdi></a>
                    {each.kind !== 'PERSISTENT' && <small class="quiet"> {each.kind.toLowerCase()}</small>}
                  </td>
                  <td class="number">{count(each.stat.numChildren)}</td>
                  <td class="number">{count(each.stat.dataLength)}</td>
                  <td class="number">{each.stat.version}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
    </section>
  );
}

/** Formats an entry with the letters of ZooKeeper's command line: create, delete, read, write, admin. */
function aclText({ scheme, id, permissions }: ZnodeAcl): string {
  const letters = [[4, 'c'], [8, 'd'], [1, 'r'], [2, 'w'], [16, 'a']] as const;
  return `${scheme}:${id}:${letters.map(([bit, letter]) => ((permissions & bit) === 0 ? '' : letter)).join('')}`;
}

/** The names are those of ZooKeeper's command line. */
function rows({ acl, stat, ttlMillis }: Znode): readonly (readonly [string, string])[] {
  return [
    ['cZxid', hexadecimal(stat.czxid)],
    ['ctime', stat.ctime ? dateTime(stat.ctime) : '–'],
    ['mZxid', hexadecimal(stat.mzxid)],
    ['mtime', stat.mtime ? dateTime(stat.mtime) : '–'],
    ['pZxid', hexadecimal(stat.pzxid)],
    ['cversion', String(stat.cversion)],
    ['dataVersion', String(stat.version)],
    ['aclVersion', String(stat.aversion)],
    ['ephemeralOwner', hexadecimal(stat.ephemeralOwner)],
    ['dataLength', String(stat.dataLength)],
    ['numChildren', String(stat.numChildren)],
    ['ACL', acl.map(aclText).join(', ')],
    ...(ttlMillis > 0 ? [['TTL', duration(ttlMillis / 1_000)] as const] : []),
  ];
}

function Entry(props: { path: string }) {
  const [node, setNode] = useState<Znode | null>(null);
  const [failure, setFailure] = useState('');
  const [restores, setRestores] = useState(0);
  useEffect(() => {
    let over = false;
    setFailure('');
    api.znodes.get({ path: props.path })
      .then((found) => !over && setNode(found))
      .catch((error: unknown) => !over && setFailure(reason(error)));
    return () => {
      over = true;
    };
  }, [props.path, restores]);
  return (
    <section class="panel" data-test="znode">
      {failure && <p class="failure" role="alert">{failure}</p>}
      {node && (node.data ? <ValueView value={node.data} /> : <p class="quiet">{t('znodes.noData')}</p>)}
      {node && (
        <table>
          <tbody>
            {rows(node).map(([name, value]) => (
              <tr key={name}>
                <th scope="row">{name}</th>
                <td class="mono">{visible(value)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <FoldedHistory kind="znode" name={props.path} restored={() => setRestores(restores + 1)} />
      <FoldedUse kind="znode" name={props.path} />
    </section>
  );
}

function Sessions() {
  const found = usePages(
    (limit, page) => paged(api.znodes.listSessions({ limit, page }), 'sessions'), 'sessions', STEP,
  );
  // The sessions belong to all teams, so only a user who may read the whole tree sees them.
  if (found.isDenied) return null;
  return (
    <section class="panel" data-test="zookeeper-sessions">
      <h2>{t('znodes.sessions')}</h2>
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      {found.items?.length === 0 && <p class="quiet">{t('sessions.none')}</p>}
      {found.items && found.items.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>{t('sessions.session')}</th>
              <th>{t('znodes.client')}</th>
              <th>{t('znodes.timeout')}</th>
              <th>{t('znodes.ephemerals')}</th>
            </tr>
          </thead>
          <tbody>
            {found.items.map((each) => (
              <tr key={each.id}>
                <td class="mono">{hexadecimal(each.id)}</td>
                <td class="mono">{visible(each.client)}</td>
                <td>{duration(each.timeoutMillis / 1_000)}</td>
                <td class="mono">
                  {each.ephemerals.slice(0, EPHEMERALS_SHOWN).map((path) => (
                    <div key={path}><a href={addressOf(path)}>{visible(path)}</a></div>
                  ))}
                  {each.ephemeralsTotal > EPHEMERALS_SHOWN && (
                    <small class="quiet">
                      {t('leases.more', { count: count(each.ephemeralsTotal - EPHEMERALS_SHOWN) })}
                    </small>
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
    </section>
  );
}

/** The tree that ZooKeeper's clients see, one node with its children at a time, and their sessions. */
export function Znodes() {
  const path = parameters.value.get('path') ?? topNode();
  return (
    <div class="space">
      <div class="columns">
        <Children key={`children ${path}`} path={path} />
        <Entry key={`entry ${path}`} path={path} />
      </div>
      <Sessions />
    </div>
  );
}
