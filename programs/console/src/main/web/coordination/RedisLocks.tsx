import { api } from '#api';
import { visible } from '../api/bytes';
import { ofTeam } from '../app/scope';
import { t } from '../text';
import { StartTime } from './Holders';
import { paged, usePages } from './usePages';

const STEP = 100;

/** The locks of Redis' clients. A cluster without any shows nothing. */
export function RedisLocks() {
  const found = usePages(
    (limit, page) => ofTeam(paged(api.redisKeys.listLocks({ limit, page }), 'locks'), (each) => each.name),
    'redis',
    STEP,
  );
  if (!found.failure && !found.items?.length) return null;
  const locks = [...(found.items ?? [])].sort((a, b) => a.sinceMillis - b.sinceMillis);
  return (
    <section class="panel" data-test="redis-locks">
      <h2>{t('redisLocks.title')}</h2>
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      <div class="wide-table">
        <table>
          <thead>
            <tr>
              <th>{t('locks.name')}</th>
              <th class="number">{t('redisLocks.database')}</th>
              <th>{t('locks.holder')}</th>
              <th class="number">{t('locks.token')}</th>
              <th>{t('locks.since')}</th>
              <th>{t('redisLocks.expires')}</th>
            </tr>
          </thead>
          <tbody>
            {locks.map((each) => (
              <tr key={`${each.database} ${each.name}`}>
                <td class="mono"><bdi>{visible(each.name)}</bdi></td>
                <td class="number">{each.database}</td>
                <td>
                  <div><bdi>{visible(each.client)}</bdi></div>
                  <bdi class="mono">{visible(each.holders.join(', '))}</bdi>
                </td>
                <td class="number">{each.token}</td>
                <td><StartTime millis={each.sinceMillis} /></td>
                {each.expiresAtMillis === 0
                  ? <td class="warn">{t('redisLocks.never')}</td>
                  : <td>{new Date(each.expiresAtMillis).toLocaleString()}</td>}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
    </section>
  );
}
