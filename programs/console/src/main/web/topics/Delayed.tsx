import { useState } from 'preact/hooks';
import { api, type DelayedMessage } from '#api';
import { textOrHex, visible } from '../api/bytes';
import { paged, usePages } from '../coordination/usePages';
import { Time } from '../parts/Age';
import { Confirm } from '../parts/Dialog';
import { dateTime, t } from '../text';
import { BODY_LENGTH, details } from './MessageTable';

const STEP = 20;

/** The messages of a topic that wait for their time. */
export function Delayed(props: { topic: string }) {
  const { topic } = props;
  const found = usePages(
    (limit, page) => paged(api.messaging.listScheduled({ topic, limit, page }), 'messages'), '', STEP,
  );
  const [cancelled, setCancelled] = useState<DelayedMessage | null>(null);
  return (
    <section class="panel" data-test="delayed">
      <h2>{t('delayed.title')}</h2>
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      {found.items?.length === 0 && !found.hasMore && <p class="quiet">{t('delayed.none')}</p>}
      {found.items && found.items.length > 0 && (
        <div class="wide-table">
          <table>
            <thead>
              <tr><th>{t('delayed.due')}</th><th>{t('topics.details')}</th><th>{t('topics.body')}</th><td /></tr>
            </thead>
            <tbody>
              {found.items.toSorted((a, b) => a.dueMillis - b.dueMillis).map((each) => {
                const body = textOrHex(each.message.body);
                return (
                  <tr key={`${each.cancel.deliverAtMillis} ${each.cancel.scheduled}`}>
                    <td><Time millis={each.dueMillis} /></td>
                    <td class="wrapped"><bdi>{visible(details(each.message))}</bdi></td>
                    <td class="mono wrapped">
                      <bdi>{visible(body.slice(0, BODY_LENGTH))}</bdi>{body.length > BODY_LENGTH && '…'}
                    </td>
                    <td class="number">
                      <button type="button" class="danger" onClick={() => setCancelled(each)}>
                        {t('delayed.cancel')}
                      </button>
                    </td>
                  </tr>
                );
              })}
            </tbody>
          </table>
        </div>
      )}
      {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
      {cancelled && (
        <Confirm
          title={t('delayed.cancelTitle')}
          body={t('delayed.cancelBody', { time: dateTime(cancelled.dueMillis) })}
          action={t('delayed.cancel')}
          run={() => api.messaging.cancelScheduled(cancelled.cancel).then(found.reload)}
          close={() => setCancelled(null)}
        />
      )}
    </section>
  );
}
