import { useEffect, useState } from 'preact/hooks';
import { events, refreshNow, picture, setLive } from '../app/state';
import {
  leaderOf, nameOf, promote, removeMember, transferLeadership, type MemberPicture, type Picture,
} from '../api/cluster';
import { Confirm } from '../parts/Dialog';
import { count, dateTime, t } from '../text';
import { AddMember } from './AddMember';
import { Members } from './Members';
import { MemberGraph } from './MemberGraph';

/** An action on a member that needs a confirmation. */
export type MemberAction = { readonly kind: 'transfer' | 'remove' | 'promote'; readonly member: MemberPicture };

function Summary(props: { picture: Picture }) {
  const { members } = props.picture;
  const voters = members.filter((member) => !member.isLearner);
  const answering = voters.filter((member) => member.status).length;
  const majority = Math.floor(voters.length / 2) + 1;
  const spare = answering - majority;
  const leader = leaderOf(props.picture);
  const most = Math.max(0, ...members.map((member) => member.status?.revision ?? 0));
  return (
    <dl class="summary">
      <div>
        <dt>{t('summary.leader')}</dt>
        <dd class={leader ? '' : 'bad'} data-test="leader">{leader ? nameOf(leader) : t('summary.noLeader')}</dd>
      </div>
      <div>
        <dt>{t('summary.term')}</dt>
        <dd>{leader?.status ? count(leader.status.term) : '–'}</dd>
      </div>
      <div>
        <dt>{t('summary.answering')}</dt>
        <dd class={answering < voters.length ? 'warn' : ''}>{`${answering} / ${voters.length}`}</dd>
      </div>
      <div>
        <dt>{t('summary.spare')}</dt>
        <dd class={spare < 0 ? 'bad' : spare === 0 && voters.length > 1 ? 'warn' : ''}>
          {spare < 0 ? t('summary.noMajority') : t('summary.mayLose', { count: spare })}
        </dd>
      </div>
      <div>
        <dt>{t('summary.revision')}</dt>
        <dd>{count(most)}</dd>
      </div>
    </dl>
  );
}

function Happenings() {
  return (
    <section class="panel happenings">
      <h2>{t('events.title')}</h2>
      <ol aria-live="polite">
        {events.value.length === 0 && <li class="quiet">{t('events.none')}</li>}
        {events.value.map((event) => (
          <li key={event.number}>
            <time>{dateTime(event.atMillis)}</time> {t(event.text, event.values)}
          </li>
        ))}
      </ol>
    </section>
  );
}

function Question(props: { action: MemberAction; close: () => void }) {
  const { kind, member } = props.action;
  const name = nameOf(member);
  const run = { transfer: transferLeadership, remove: removeMember, promote }[kind];
  return (
    <Confirm
      title={t(`${kind}.title`, { name })}
      body={t(`${kind}.body`, { name })}
      action={t(`${kind}.action`)}
      {...(kind === 'remove' ? { word: name } : {})}
      run={async () => {
        await run(member.id);
        refreshNow();
      }}
      close={props.close}
    />
  );
}

export function Cluster() {
  const [action, setAction] = useState<MemberAction | null>(null);
  const [isAdding, setAdding] = useState(false);
  const present = picture.value;
  useEffect(() => {
    setLive(true);
    return () => setLive(false);
  }, []);
  if (!present) return null;
  return (
    <>
      <Summary picture={present} />
      <div class="columns">
        <section class="panel">
          <h2>{t('ring.title')}</h2>
          <MemberGraph picture={present} />
        </section>
        <Happenings />
      </div>
      <section class="panel">
        <h2>
          {t('members.title')}
          <button type="button" class="aside" onClick={() => setAdding(true)}>{t('members.add')}</button>
        </h2>
        <Members picture={present} decide={setAction} />
      </section>
      {action && <Question action={action} close={() => setAction(null)} />}
      {isAdding && <AddMember close={() => setAdding(false)} />}
    </>
  );
}
