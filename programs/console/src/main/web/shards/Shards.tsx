import { api, type ListKeyTransactionsResponse, type OpenKeyTransaction, type ShardMap } from '#api';
import { keyText, visible } from '../api/bytes';
import { Age } from '../parts/Age';
import { Empty } from '../parts/Empty';
import { useLatest } from '../parts/useLatest';
import { t } from '../text';

const REFRESH_MILLIS = 1_000;

/** As in the message of a deadlock. */
function shortId(id: string): string {
  return BigInt(id).toString(16).padStart(16, '0').slice(0, 6);
}

function stateOf(open: OpenKeyTransaction): string {
  if (open.primaryCluster) return t('shards.prewritten', { cluster: visible(open.primaryCluster) });
  if (open.waitsFor === '0') return t('shards.runs');
  return t('shards.waits', { key: visible(open.waitsForKey), holder: shortId(open.waitsFor) });
}

function Head(props: { titles: readonly string[] }) {
  return <thead><tr>{props.titles.map((title) => <th key={title}>{title}</th>)}</tr></thead>;
}

function OpenTransactions(props: { list: ListKeyTransactionsResponse }) {
  if (props.list.transactions.length === 0) return <p class="quiet">{t('shards.noneOpen')}</p>;
  const titles = [t('shards.transaction'), t('shards.user'), t('shards.since'), t('shards.locks'), t('shards.state')];
  return (
    <div class="wide-table">
      <table data-test="open-key-transactions">
        <Head titles={titles} />
        <tbody>
          {props.list.transactions.map((open) => (
            <tr key={open.transaction?.id}>
              <td><span class="mono">{shortId(open.transaction?.id ?? '0')}</span> <bdi>{visible(open.label)}</bdi></td>
              <td><bdi>{visible(open.user)}</bdi></td>
              <td><Age millis={open.sinceMillis} /></td>
              <td class="key-name">
                <bdi>{open.lockedKeys.map(visible).join(', ')}</bdi>{open.lockCount > open.lockedKeys.length && ', …'}
              </td>
              <td><bdi>{stateOf(open)}</bdi></td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Conflicts(props: { list: ListKeyTransactionsResponse }) {
  if (props.list.conflicts.length === 0) return <p class="quiet">{t('shards.noConflicts')}</p>;
  return (
    <div class="wide-table">
      <table data-test="conflicted-keys">
        <Head titles={[t('shards.key'), t('shards.conflicts'), t('shards.last')]} />
        <tbody>
          {props.list.conflicts.map((each) => (
            <tr key={`${each.sharded}/${each.key}`}>
              <td class="key-name">
                <bdi>{visible(each.key)}</bdi>{each.sharded && <span class="quiet"> {t('shards.sharded')}</span>}
              </td>
              <td>{each.conflicts}</td>
              <td><Age millis={each.lastMillis} /></td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Ranges(props: { map: ShardMap }) {
  const { name, clusters, ranges, move } = props.map;
  if (clusters.length === 0) {
    return name ? <p>{t('shards.notHome', { name })}</p> : <Empty text={t('shards.noMap')} commands="shards" />;
  }
  const endpoints = (cluster: string) => clusters.find((each) => each.name === cluster)?.endpoints.join(', ') ?? '';
  const unused = clusters.filter((cluster) => !ranges.some((range) => range.cluster === cluster.name));
  return (
    <div class="wide-table">
      <table data-test="shard-map">
        <Head titles={[t('shards.from'), t('shards.to'), t('shards.cluster'), t('shards.endpoints')]} />
        <tbody>
          {ranges.map((range, index) => {
            const next = ranges[index + 1];
            return (
              <tr key={keyText(range.from)}>
                <td class="key-name"><bdi>{index === 0 ? t('shards.start') : keyText(range.from)}</bdi></td>
                <td class="key-name"><bdi>{next ? keyText(next.from) : t('shards.end')}</bdi></td>
                <td>{range.cluster || <span class="quiet">{t('shards.unassigned')}</span>}</td>
                <td class="mono">{visible(endpoints(range.cluster))}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {unused.map((each) => <p key={each.name} class="quiet">{t('shards.unused', { name: each.name })}</p>)}
      {move.target && <p role="status">{t('shards.moving', { key: keyText(move.from), cluster: move.target })}</p>}
    </div>
  );
}

/** Transactions over keys: who waits for whom, the keys with most conflicts, and the map of sharded keys. */
export function Shards() {
  const list = useLatest(() => api.keyTransactions.list({}), REFRESH_MILLIS);
  const map = useLatest(() => api.shards.getMap({}), REFRESH_MILLIS);
  return (
    <>
      <section class="panel" data-test="key-transactions">
        <h2>{t('shards.open')}</h2>
        {list.failure && <p class="quiet">{list.isDenied ? t('shards.denied') : list.failure}</p>}
        {list.value && <OpenTransactions list={list.value} />}
      </section>
      {list.value && (
        <section class="panel">
          <h2>{t('shards.hot')}</h2>
          <Conflicts list={list.value} />
        </section>
      )}
      <section class="panel">
        <h2>{t('shards.map')}</h2>
        {map.failure && <p class="quiet">{map.isDenied ? t('shards.mapDenied') : map.failure}</p>}
        {map.value && <Ranges map={map.value} />}
      </section>
    </>
  );
}
