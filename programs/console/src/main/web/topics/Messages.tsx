import { useEffect, useRef, useState } from 'preact/hooks';
import { api, type ReceivedMessage, type Topic, type TopicDescription } from '#api';
import { visible } from '../api/bytes';
import { reason } from '../api/gateway';
import { Confirm } from '../parts/Dialog';
import { FormDialog } from '../parts/FormDialog';
import { paged, usePages } from '../coordination/usePages';
import { useRefresh } from '../parts/useRefresh';
import { Empty } from '../parts/Empty';
import { t } from '../text';
import { groupOfDeadLetters, MessageTable } from './MessageTable';
import { SendDialog } from './SendDialog';

const STEP = 20;
const FOLLOW_MILLIS = 2_000;
const QUEUES_MAX = 64;

/** The messages that have a key or an id. A search can read much, so it is not repeated. */
function Results(props: { topic: string; by: 'key' | 'id'; text: string }) {
  const { topic, by, text } = props;
  const found = usePages(
    (limit, page) => paged(api.messaging.find({ topic, [by]: text, limit, page }), 'messages'), '', STEP, false,
  );
  return (
    <div data-test="found">
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      {found.items?.length === 0 && <p class="quiet">{t('topics.notFound')}</p>}
      {found.items && found.items.length > 0 && (
        <MessageTable topic={topic} of={found.items} isFound changed={found.reload} />
      )}
      {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
    </div>
  );
}

function AddQueues(props: { of: Topic; done: () => Promise<void>; close: () => void }) {
  const [queues, setQueues] = useState(String(props.of.queues + 1));
  return (
    <FormDialog
      title={t('topics.addQueues')}
      body={t('topics.addQueuesBody')}
      action={t('adjust.save')}
      run={() => api.messaging.saveTopic({ topic: { ...props.of, queues: Number(queues) } }).then(props.done)}
      close={props.close}
    >
      <label>
        {t('topics.queues')}
        <input
          type="number"
          required
          min={props.of.queues}
          max={QUEUES_MAX}
          value={queues}
          onInput={(event) => setQueues(event.currentTarget.value)}
        />
      </label>
    </FormDialog>
  );
}

/** The messages of a topic, or those with a key or an id. Reading them takes them from no consumer. */
export function Messages(props: { of: TopicDescription; changed: () => Promise<void>; deleted: () => void }) {
  const of = props.of.topic;
  const group = groupOfDeadLetters(of.name);
  const [first] = props.of.queues;
  // Dead letters that arrive while the dialog is open are kept.
  const [discardBefore, setDiscardBefore] = useState(0);
  async function discardAll(): Promise<void> {
    while ((await api.messaging.discardDeadLetters({ group, beforeOffset: discardBefore })).count > 0);
    await props.changed();
  }
  const [by, setBy] = useState<'key' | 'id'>('key');
  const [text, setText] = useState('');
  const [search, setSearch] = useState({ by, text, number: 0 });
  const [dialog, setDialog] = useState<'send' | 'grow' | 'delete' | null>(null);
  const [outcome, setOutcome] = useState('');
  const close = (): void => setDialog(null);
  const canGrow = of.queues < QUEUES_MAX && !/^%RETRY%|\.dead-letters$/.test(of.name);
  function find(event: Event): void {
    event.preventDefault();
    setSearch({ by, text: text.trim(), number: search.number + 1 });
  }
  return (
    <section class="panel" data-test="messages">
      <h2>
        <bdi class="mono key-name">{visible(of.name)}</bdi>
        <span class="buttons">
          {!group && of.type !== 'TRANSACTIONAL' && (
            <button type="button" onClick={() => setDialog('send')}>{t('send.open')}</button>
          )}
          {canGrow && <button type="button" onClick={() => setDialog('grow')}>{t('topics.addQueues')}</button>}
          {group && first && first.sizeBytes > 0 && (
            <button type="button" class="danger" onClick={() => setDiscardBefore(first.nextOffset)}>
              {t('dead.discardAll')}
            </button>
          )}
          {!group && (
            <button type="button" class="danger" onClick={() => setDialog('delete')}>{t('topics.delete')}</button>
          )}
        </span>
      </h2>
      {outcome && <p class="good" role="status">{outcome}</p>}
      <form class="bar" role="search" onSubmit={find}>
        <select
          aria-label={t('topics.findBy')}
          value={by}
          onChange={(event) => setBy(event.currentTarget.value === 'id' ? 'id' : 'key')}
        >
          <option value="key">{t('topics.byKey')}</option>
          <option value="id">{t('topics.byId')}</option>
        </select>
        <input
          class="mono"
          aria-label={t('topics.keyOrId')}
          spellcheck={false}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <button type="submit">{t('topics.find')}</button>
        {search.text && (
          <button type="button" onClick={() => setSearch({ ...search, text: '' })}>{t('topics.showAll')}</button>
        )}
      </form>
      {search.text
        ? <Results key={search.number} topic={of.name} by={search.by} text={search.text} />
        : <Queue of={props.of} />}
      {discardBefore > 0 && (
        <Confirm
          title={t('dead.discardAll')}
          body={t('dead.discardAllBody', { group })}
          action={t('dead.discardAll')}
          word={group}
          run={discardAll}
          close={() => setDiscardBefore(0)}
        />
      )}
      {dialog === 'grow' && <AddQueues of={of} done={props.changed} close={close} />}
      {dialog === 'send' && (
        <SendDialog of={of} done={(text) => props.changed().then(() => setOutcome(text))} close={close} />
      )}
      {dialog === 'delete' && (
        <Confirm
          title={t('topics.deleteTitle', { name: visible(of.name) })}
          body={t('topics.deleteBody')}
          action={t('topics.delete')}
          word={visible(of.name)}
          deleted={[{ kind: 'topic', name: of.name }]}
          run={() => api.messaging.deleteTopic({ topic: of.name }).then(props.deleted)}
          close={close}
        />
      )}
    </section>
  );
}

/** The messages of one queue at a time, in their order. */
function Queue(props: { of: TopicDescription }) {
  const of = props.of.topic;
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
  // The panel is below the list of topics, and so is often outside the window when a link opens it.
  const bar = useRef<HTMLDivElement>(null);
  useEffect(() => void bar.current?.closest('section')?.scrollIntoView({ block: 'nearest' }), [found === null]);

  const last = found?.at(-1);
  const newest = (props.of.queues[queue]?.nextOffset ?? 0) - STEP;
  return (
    <>
      <div ref={bar} class="bar">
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
          disabled={!last || last.position.offset + 1 >= (props.of.queues[queue]?.nextOffset ?? 0)}
          onClick={() => last && setOffset(last.position.offset + 1)}
        >
          {t('topics.later')}
        </button>
        <button type="button" disabled={newest <= offset} onClick={() => setOffset(newest)}>
          {t('topics.newest')}
        </button>
      </div>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {found?.length === 0 && (offset > 0 || queue > 0
        ? <p class="quiet">{t('topics.empty')}</p>
        : groupOfDeadLetters(of.name) ? <p class="good">{t('dead.none')}</p>
        : <Empty text={t('topics.empty')} commands="messages" name={of.name} />)}
      {found && found.length > 0 && <MessageTable topic={of.name} of={found} changed={() => load(() => false)} />}
    </>
  );
}
