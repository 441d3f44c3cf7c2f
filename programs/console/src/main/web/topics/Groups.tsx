import { useEffect, useRef, useState } from 'preact/hooks';
import { api, type GroupDescription } from '#api';
import { visible } from '../api/bytes';
import { parameters, visit } from '../app/route';
import { ofTeam } from '../app/scope';
import { paged, usePages } from '../coordination/usePages';
import { Confirm } from '../parts/Dialog';
import { Empty } from '../parts/Empty';
import { count, duration, t } from '../text';
import { deadLettersAddress } from './MessageTable';
import { SeekDialog } from './SeekDialog';
import { waiting } from './traffic';

const STEP = 100;

/** Delivers all dead letters of a group to it again. */
async function replay(topic: string, group: string): Promise<void> {
  let fromOffset = 0;
  while (fromOffset >= 0) {
    fromOffset = (await api.messaging.replayDeadLetters({ topic, group, fromOffset })).nextOffset;
  }
}

function Row(props: { of: GroupDescription; replay: () => void; seek: () => void }) {
  const { of } = props;
  const { name, ordered, maxAttempts, firstDelayMillis, maxDelayMillis } = of.group;
  const row = useRef<HTMLTableRowElement>(null);
  const isChosen = parameters.value.get('group') === name;
  useEffect(() => void (isChosen && row.current?.scrollIntoView({ block: 'center' })), [isChosen]);
  return (
    <tr ref={row} class={isChosen ? 'chosen' : ''} data-group={name}>
      <td class="mono">
        <bdi>{visible(name)}</bdi>{ordered && <small class="quiet"> {t('topics.ordered')}</small>}
      </td>
      <td class="number">{count(maxAttempts)}</td>
      <td>{duration(firstDelayMillis / 1_000)} – {duration(maxDelayMillis / 1_000)}</td>
      <td class="mono">{of.topics.map((each) => <div key={each.topic}><bdi>{visible(each.topic)}</bdi></div>)}</td>
      <td class="number">{of.topics.map((each) => <div key={each.topic}>{count(waiting(each))}</div>)}</td>
      <td class="number">{of.topics.map((each) => <div key={each.topic}>{count(each.delivered)}</div>)}</td>
      <td class="number">{of.topics.map((each) => <div key={each.topic}>{count(each.consumers)}</div>)}</td>
      <td class={`number ${of.deadLetters > 0 ? 'bad' : ''}`}>{count(of.deadLetters)}</td>
      <td>
        <div class="actions">
          {of.deadLetters > 0 && (
            <>
              <button type="button" onClick={() => visit(deadLettersAddress(name))}>
                {t('topics.showDeadLetters')}
              </button>
              <button type="button" onClick={props.replay}>{t('topics.replay')}</button>
            </>
          )}
          {of.topics.length > 0 && <button type="button" onClick={props.seek}>{t('seek.action')}</button>}
        </div>
      </td>
    </tr>
  );
}

/** Consumer groups: what they have left of their topics, and what none of their consumers could process. */
export function Groups() {
  const found = usePages(
    (limit, page) => ofTeam(paged(api.messaging.listGroups({ limit, page }), 'groups'), (each) => each.group.name),
    'groups',
    STEP,
  );
  const [replayed, setReplayed] = useState<GroupDescription | null>(null);
  const [moved, setMoved] = useState<GroupDescription | null>(null);

  async function run(of: GroupDescription): Promise<void> {
    for (const each of of.topics) await replay(each.topic, of.group.name);
    await found.reload();
  }
  return (
    <section class="panel" data-test="groups">
      <h2>{t('topics.groups')}</h2>
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      {found.items?.length === 0 && <Empty text={t('topics.noGroups')} commands="groups" />}
      {found.items && found.items.length > 0 && (
        <div class="wide-table">
          <table>
            <thead>
              <tr>
                <th>{t('topics.group')}</th>
                <th class="number">{t('topics.attempts')}</th>
                <th>{t('topics.delays')}</th>
                <th>{t('topics.topic')}</th>
                <th class="number">{t('topics.waiting')}</th>
                <th class="number">{t('topics.delivered')}</th>
                <th class="number">{t('topics.consumers')}</th>
                <th class="number">{t('topics.deadLetters')}</th>
                <th />
              </tr>
            </thead>
            <tbody>
              {found.items.map((each) => (
                <Row key={each.group.name} of={each} replay={() => setReplayed(each)} seek={() => setMoved(each)} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
      {moved && <SeekDialog of={moved} done={found.reload} close={() => setMoved(null)} />}
      {replayed && (
        <Confirm
          title={t('topics.replay')}
          body={t('topics.replayBody', { group: visible(replayed.group.name) })}
          action={t('topics.replay')}
          run={() => run(replayed)}
          close={() => setReplayed(null)}
        />
      )}
    </section>
  );
}
