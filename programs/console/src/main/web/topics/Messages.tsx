import { useState } from 'preact/hooks';
import { api, type ReceivedMessage, type Topic, type TopicMessage } from '#api';
import { textOrHex, visible } from '../api/bytes';
import { reason } from '../api/gateway';
import { Age } from '../parts/Age';
import { useRefresh } from '../parts/useRefresh';
import { Empty } from '../parts/Empty';
import { count, t } from '../text';

const STEP = 20;
const FOLLOW_MILLIS = 2_000;
const BODY_LENGTH = 500;

function details(of: TopicMessage): string {
  const properties = Object.entries(of.properties).map(([name, value]) => `${name}=${value}`);
  return [of.orderKey, of.tag, of.id, ...of.keys, ...properties].filter((each) => each !== '').join(', ');
}

/** The messages of a topic. Reading them takes them from no consumer. */
export function Messages(props: { of: Topic }) {
  const { of } = props;
  const [queue, setQueue] = useState(0);
  const [offset, setOffset] = useState(0);
  const [found, setFound] = useState<readonly ReceivedMessage[] | null>(null);
  const [failure, setFailure] = useState('');

  async function load(isOver: () => boolean): Promise<void> {
    try {
      const fresh = await api.messaging.fetch({ topic: of.name, queue, offset, maxMessages: STEP });
      if (isOver()) return;
      setFound(fresh.messages);
      setFailure('');
    } catch (error) {
      if (!isOver()) setFailure(reason(error));
    }
  }
  useRefresh(load, FOLLOW_MILLIS, [of.name, queue, offset]);

  const last = found?.at(-1);
  return (
    <section class="panel" data-test="messages">
      <h2><bdi class="mono key-name">{visible(of.name)}</bdi></h2>
      <div class="bar">
        {of.queues > 1 && (
          <select
            aria-label={t('topics.queues')}
            value={String(queue)}
            onChange={(event) => { setQueue(Number(event.currentTarget.value)); setOffset(0); }}
          >
            {Array.from({ length: of.queues }, (_, each) => (
              <option key={each} value={String(each)}>{t('topics.queue', { queue: each })}</option>
            ))}
          </select>
        )}
        <button type="button" disabled={offset === 0} onClick={() => setOffset(0)}>{t('topics.first')}</button>
        <button
          type="button"
          disabled={found === null || found.length < STEP}
          onClick={() => last && setOffset(last.position.offset + 1)}
        >
          {t('topics.later')}
        </button>
      </div>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {found?.length === 0 && (offset > 0 || queue > 0
        ? <p class="quiet">{t('topics.empty')}</p>
        : <Empty text={t('topics.empty')} commands="messages" name={of.name} />)}
      {found && found.length > 0 && (
        <div class="wide-table">
          <table>
            <thead>
              <tr>
                <th class="number">{t('topics.offset')}</th>
                <th>{t('topics.stored')}</th>
                <th>{t('topics.details')}</th>
                <th>{t('topics.body')}</th>
              </tr>
            </thead>
            <tbody>
              {found.map((each) => (
                <tr key={each.position.offset}>
                  <td class="number">{count(each.position.offset)}</td>
                  <td><Age millis={each.storedMillis} /></td>
                  <td><bdi>{visible(details(each.message))}</bdi></td>
                  <td class="mono"><bdi>{visible(textOrHex(each.message.body).slice(0, BODY_LENGTH))}</bdi></td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </section>
  );
}
