import { useMemo, useState } from 'preact/hooks';
import { api, type Topic, type TopicDescription } from '#api';
import { visible } from '../api/bytes';
import { historyOf } from '../api/cluster';
import { parameters, replace } from '../app/route';
import { ofTeam } from '../app/scope';
import { self } from '../app/state';
import { paged, usePages, type Page } from '../coordination/usePages';
import { InputDialog } from '../parts/InputDialog';
import { Empty } from '../parts/Empty';
import { useLoaded } from '../parts/useLoaded';
import { count, duration, size, t } from '../text';
import { UsePanel } from '../use/Use';
import { Delayed } from './Delayed';
import { Groups } from './Groups';
import { Messages } from './Messages';
import { groupOfDeadLetters } from './MessageTable';
import { Traffic, waiting } from './traffic';
import { TrafficCharts } from './TrafficCharts';

const STEP = 100;

/** It stays while other pages are shown. */
const traffic = new Traffic();

/** Returns a page of topics. The selected one is on the first page, wherever its name belongs. */
async function topics(chosen: string, limit: number, page: string): Promise<Page<TopicDescription>> {
  const { items, next } = await paged(api.messaging.listTopics({ limit, page }), 'topics');
  const others = items.filter((each) => each.topic.name !== chosen);
  if (page) return { items: others, next };
  if (!chosen || !next || others.length < items.length) return { items, next };
  return { items: [...(await api.messaging.listTopics({ topic: chosen })).topics, ...items], next };
}

function rate(topic: string): string {
  const value = traffic.samples.at(-1)?.topics.get(topic)?.sent ?? NaN;
  return Number.isNaN(value) ? '–' : value > 0 && value < 10 ? value.toFixed(1) : count(Math.round(value));
}

function quota(of: Topic): string {
  const messages = of.quotaMessages > 0 ? [t('topics.quotaMessages', { count: count(of.quotaMessages) })] : [];
  return [...messages, ...(of.quotaBytes > 0 ? [size(of.quotaBytes)] : [])].join(', ') || '–';
}

function Row(props: { of: TopicDescription; isChosen: boolean; choose: () => void }) {
  const { topic: of, queues, groups } = props.of;
  const offsets = queues.reduce((sum, each) => sum + each.nextOffset - each.firstOffset, 0);
  return (
    <tr class={props.isChosen ? 'chosen' : ''} data-topic={of.name}>
      <td class="mono">
        <button type="button" class="link" aria-pressed={props.isChosen} onClick={props.choose}>
          <bdi>{visible(of.name)}</bdi>
        </button>
      </td>
      <td>{t(groupOfDeadLetters(of.name) ? 'topic.deadLetters' : `topic.${of.type}`)}</td>
      <td class="number">{count(of.queues)}</td>
      {/* Dead letters that were processed or discarded leave gaps in the offsets. */}
      <td class="number">{groupOfDeadLetters(of.name) && offsets > 1 && '≤ '}{count(offsets)}</td>
      <td class="number">{rate(of.name)}</td>
      <td class="number">{size(queues.reduce((sum, each) => sum + each.sizeBytes, 0))}</td>
      <td>{duration(of.retentionMillis / 1_000)}, {size(of.retentionBytes)}</td>
      <td>{quota(of)}</td>
      <td>
        {groups.map((each) => (
          <div key={each.group}>
            <bdi class="mono">{visible(each.group)}</bdi> <span class="quiet">{count(waiting(each))}</span>
          </div>
        ))}
      </td>
    </tr>
  );
}

/** Topics with their messages, and consumer groups with what they have left. */
export function Topics() {
  const [chosen, setChosen] = useState(parameters.peek().get('name') ?? '');
  const [isAdding, setAdding] = useState(false);
  const found = usePages(
    (limit, page) => ofTeam(topics(chosen, limit, page), (each) => each.topic.name),
    chosen,
    STEP,
  );
  useMemo(() => found.items && traffic.add(found.items, Date.now() / 1_000), [found.items]);
  const member = found.items?.length ? self.value?.id : '';
  const history = useLoaded(async () => (member ? historyOf(member) : []), member ?? '').value;
  useMemo(() => history && traffic.fillPast(history), [history]);
  function choose(name: string): void {
    setChosen(name);
    replace('topics', name ? { name } : {});
  }
  async function add(name: string): Promise<void> {
    await api.messaging.saveTopic({ topic: { name }, onlyNew: true });
    await found.reload();
    choose(name);
  }
  const described = found.items?.find((each) => each.topic.name === chosen);
  const topic = described?.topic;
  const version = (traffic.samples.at(-1)?.seconds ?? 0) + traffic.samples.length;
  return (
    <>
      {found.items && found.items.length > 0 && (
        <TrafficCharts traffic={traffic} topic={topic?.name ?? ''} version={version} />
      )}
      <section class="panel" data-test="topics">
        <h2>
          {t('topics.title')}
          <button type="button" class="aside" onClick={() => setAdding(true)}>{t('topics.add')}</button>
        </h2>
        {found.failure && <p class="failure" role="alert">{found.failure}</p>}
        {chosen && found.items && !topic && <p class="warn">{t('topics.missing', { name: visible(chosen) })}</p>}
        {found.items?.length === 0 && <Empty text={t('topics.none')} commands="topics" />}
        {found.items && found.items.length > 0 && (
          <div class="wide-table">
            <table>
              <thead>
                <tr>
                  <th>{t('topics.topic')}</th>
                  <th>{t('topics.type')}</th>
                  <th class="number">{t('topics.queues')}</th>
                  <th class="number">{t('topics.messages')}</th>
                  <th class="number">{t('topics.perSecond')}</th>
                  <th class="number">{t('topics.size')}</th>
                  <th>{t('topics.retention')}</th>
                  <th>{t('topics.quota')}</th>
                  <th>{t('topics.groups')} ({t('topics.waiting')})</th>
                </tr>
              </thead>
              <tbody>
                {found.items.map((each) => (
                  <Row
                    key={each.topic.name}
                    of={each}
                    isChosen={each.topic.name === chosen}
                    choose={() => choose(each.topic.name === chosen ? '' : each.topic.name)}
                  />
                ))}
              </tbody>
            </table>
          </div>
        )}
        {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
      </section>
      {isAdding && (
        <InputDialog
          title={t('topics.add')}
          fields={[{ name: 'name', label: t('topics.topic') }]}
          action={t('topics.add')}
          run={(values) => add(values.name ?? '')}
          close={() => setAdding(false)}
        />
      )}
      {described && <Messages key={chosen} of={described} changed={found.reload} deleted={() => choose('')} />}
      {(topic?.type === 'ANY' || topic?.type === 'DELAYED') && !groupOfDeadLetters(chosen) && (
        <Delayed key={`delayed ${chosen}`} topic={chosen} />
      )}
      {topic && <UsePanel key={`use ${chosen}`} kind="topic" name={chosen} />}
      <Groups />
    </>
  );
}
