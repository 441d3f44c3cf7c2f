import { useState } from 'preact/hooks';
import { api, type DeliveryFailure, type MessageState, type ReceivedMessage, type TopicMessage } from '#api';
import { textOrHex, visible } from '../api/bytes';
import { address, visit } from '../app/route';
import { ValueView } from '../keys/ValueView';
import { Age } from '../parts/Age';
import { Confirm, Dialog } from '../parts/Dialog';
import { useLoaded } from '../parts/useLoaded';
import { count, t } from '../text';

export const BODY_LENGTH = 200;
const SELECTED_MAX = 100;
const DEAD_LETTERS = '.dead-letters';

const COLOURS: Partial<Record<MessageState, string>> = {
  MESSAGE_CONSUMED: 'good', MESSAGE_DEAD_LETTER: 'bad', MESSAGE_DISCARDED: 'warn', MESSAGE_SENT_BACK: 'warn',
};

/** Returns the group whose dead letters a topic holds, or an empty text for another topic. */
export function groupOfDeadLetters(topic: string): string {
  return topic.endsWith(DEAD_LETTERS) ? topic.slice(0, -DEAD_LETTERS.length) : '';
}

export function deadLettersAddress(group: string): string {
  return address('topics', { name: group + DEAD_LETTERS });
}

export function details(of: TopicMessage): string {
  const properties = Object.entries(of.properties).map(([name, value]) => `${name}=${value}`);
  return [of.orderKey, of.tag, of.id, ...of.keys, ...properties].filter((each) => each !== '').join(', ');
}

function Failure(props: { of: DeliveryFailure }) {
  const { error, consumer, failedMillis } = props.of;
  return (
    <div class="wrapped">
      <bdi>{visible(error) || t('dead.noError')}</bdi>
      <div class="quiet">{consumer && <><bdi>{visible(consumer)}</bdi>, </>}<Age millis={failedMillis} /></div>
    </div>
  );
}

/** What each group has done with a message. */
function Trace(props: { topic: string; of: ReceivedMessage }) {
  const { topic, of: { position } } = props;
  const { value, failure } = useLoaded(() => api.messaging.trace({ topic, position }), '');
  if (!value) return <span class={failure ? 'bad' : 'quiet'}>{failure || t('loading')}</span>;
  return (
    <>
      {value.groups.length === 0 && <span class="quiet">{t('topics.noGroups')}</span>}
      {value.groups.map((each) => (
        <div key={each.group} data-progress={each.group}>
          <bdi class="mono">{visible(each.group)}</bdi>{' '}
          <span class={COLOURS[each.state] ?? ''} title={each.state === 'MESSAGE_CONSUMED' ? t('trace.hint') : ''}>
            {t(`trace.${each.state}`)}
          </span>{' '}
          {each.state === 'MESSAGE_DEAD_LETTER' && (
            <button type="button" class="link" onClick={() => visit(deadLettersAddress(each.group))}>
              {t('topics.showDeadLetters')}
            </button>
          )}
          {each.failure && <Failure of={each.failure} />}
        </div>
      ))}
    </>
  );
}

type Action = 'replay' | 'discard';

/** Delivers dead letters again or discards them, and returns the number of those that still existed. */
async function apply(action: Action, group: string, letters: readonly ReceivedMessage[]): Promise<number> {
  const topicOf = (each: ReceivedMessage): string => each.message.properties['althing.topic'] ?? '';
  let total = 0;
  for (const topic of new Set(letters.map(topicOf))) {
    const left = letters.filter((each) => topicOf(each) === topic).map((each) => each.position.offset);
    while (left.length > 0) {
      const offsets = left.splice(0, SELECTED_MAX);
      const done = action === 'replay'
        ? await api.messaging.replaySelected({ topic, group, offsets })
        : await api.messaging.discardDeadLetters({ group, offsets });
      total += done.count;
    }
  }
  return total;
}

/**
 * Messages of one topic. Dead letters show why they have failed, and can be selected.
 *
 * @param isFound whether they are the results of a search, which show their queues and groups
 */
export function MessageTable(props: {
  topic: string;
  of: readonly ReceivedMessage[];
  isFound?: boolean;
  changed: () => Promise<void>;
}) {
  const { topic, isFound } = props;
  const group = groupOfDeadLetters(topic);
  const [offsets, setOffsets] = useState<readonly number[]>([]);
  const [action, setAction] = useState<Action | null>(null);
  const [outcome, setOutcome] = useState('');
  const [opened, setOpened] = useState<ReceivedMessage | null>(null);
  const selected = props.of.filter((each) => offsets.includes(each.position.offset));

  function checkbox(label: string, of: readonly ReceivedMessage[]) {
    const isChecked = of.every((each) => selected.includes(each));
    const next = isChecked ? selected.filter((each) => !of.includes(each)) : [...selected, ...of];
    const toggle = (): void => setOffsets(next.map((each) => each.position.offset));
    return <input type="checkbox" aria-label={label} checked={isChecked} onChange={toggle} />;
  }
  async function run(what: Action): Promise<void> {
    setOutcome(t(`dead.${what}Done`, { count: count(await apply(what, group, selected)) }));
    setOffsets([]);
    await props.changed();
  }
  return (
    <>
      {group && (
        <div class="bar">
          {(['replay', 'discard'] as const).map((each) => (
            <button key={each} type="button" disabled={selected.length === 0} onClick={() => setAction(each)}>
              {t(`dead.${each}`)}
            </button>
          ))}
          <span class="quiet" role="status">{outcome}</span>
        </div>
      )}
      <div class="wide-table">
        <table>
          <thead>
            <tr>
              {group && <th>{checkbox(t('dead.selectAll'), props.of)}</th>}
              {isFound && <th class="number">{t('topics.queueNumber')}</th>}
              <th class="number">{t('topics.offset')}</th>
              <th>{t('topics.stored')}</th>
              <th>{t('topics.details')}</th>
              <th>{t('topics.body')}</th>
              {(group || isFound) && <th>{t(group ? 'dead.failure' : 'topics.groups')}</th>}
              <th />
            </tr>
          </thead>
          <tbody>
            {props.of.map((each) => {
              const { queue, offset } = each.position;
              const body = textOrHex(each.message.body);
              return (
                <tr key={`${queue} ${offset}`}>
                  {group && <td>{checkbox(t('dead.select', { offset }), [each])}</td>}
                  {isFound && <td class="number">{queue}</td>}
                  <td class="number">{count(offset)}</td>
                  <td><Age millis={each.storedMillis} /></td>
                  <td class="wrapped"><bdi>{visible(details(each.message))}</bdi></td>
                  <td class="mono wrapped">
                    <bdi>{visible(body.slice(0, BODY_LENGTH))}</bdi>{body.length > BODY_LENGTH && '…'}
                  </td>
                  {group && <td>{each.failure ? <Failure of={each.failure} /> : t('unknown')}</td>}
                  {!group && isFound && <td><Trace topic={topic} of={each} /></td>}
                  <td><button type="button" onClick={() => setOpened(each)}>{t('topics.open')}</button></td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
      {opened && (
        <Dialog title={t('topics.message', { ...opened.position })} close={() => setOpened(null)} wide>
          <ValueView value={opened.message.body} />
          {group ? opened.failure && <Failure of={opened.failure} /> : <Trace topic={topic} of={opened} />}
          <div class="buttons"><button type="button" onClick={() => setOpened(null)}>{t('close')}</button></div>
        </Dialog>
      )}
      {action && (
        <Confirm
          title={t(`dead.${action}`)}
          body={t(`dead.${action}Body`, { count: count(selected.length), group })}
          action={t(`dead.${action}`)}
          run={() => run(action)}
          close={() => setAction(null)}
        />
      )}
    </>
  );
}
