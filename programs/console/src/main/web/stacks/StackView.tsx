import { useState } from 'preact/hooks';
import { api, type StackDetails, type StackPlan } from '#api';
import { visible } from '../api/bytes';
import { address } from '../app/route';
import { Age } from '../parts/Age';
import { Confirm } from '../parts/Dialog';
import { useLatest } from '../parts/useLatest';
import { count, dateTime, duration, size, t } from '../text';
import { type Action, Client, isInterrupted, PlanText } from './parts';
import { RunGraph } from './RunGraph';
import { Events, Versions } from './StackHistory';

const FOLLOW_MILLIS = 1_000;

interface Part {
  readonly of: StackDetails;
  readonly ask: (action: Action) => void;
}

function Lock({ of, ask }: Part) {
  const { name, lock } = of.summary;
  const unlock = (): void => ask({
    title: t('stacks.unlock'),
    body: t('stacks.unlockBody', { who: visible(lock.who), name }),
    run: () => api.stacks.forceUnlock({ name, lockId: lock.id }),
  });
  return (
    <div data-test="state-lock">
      {lock.id && (
        <p class="notice">
          {t('stacks.lockedBy')} <Client of={lock} /> <Age millis={lock.sinceMillis} />{' '}
          <span class="quiet">
            <span class="mono">{visible(lock.id)}</span> {visible(lock.address)}{' '}
            {lock.expiresAtMillis > 0 && t('stacks.expires', { time: dateTime(lock.expiresAtMillis) })}
          </span>{' '}
          <button type="button" class="danger" onClick={unlock}>{t('stacks.unlock')}</button>
        </p>
      )}
      {of.waiters.length > 0 && (
        <ol>
          {of.waiters.map((each) => (
            <li key={each.id}>{t('stacks.status.WAITING')}: <Client of={each} /> <Age millis={each.sinceMillis} /></li>
          ))}
        </ol>
      )}
    </div>
  );
}

function Head({ of, ask }: Part) {
  const { name, state, lock, policy } = of.summary;
  const facts = {
    'stacks.serial': state.number > 0 ? String(state.serial) : '–',
    'stacks.resources': count(state.resources),
    'stacks.size': size(state.sizeBytes),
    'stacks.atRest': state.number > 0 ? t(state.encrypted ? 'stacks.encrypted' : 'stacks.unencrypted') : '–',
    'stacks.lock': t(lock.id ? 'stacks.held' : 'stacks.free'),
    'stacks.expiry': policy.lockExpiryMillis > 0 ? duration(policy.lockExpiryMillis / 1_000) : t('stacks.ofMembers'),
  } as const;
  return (
    <section class="panel" data-test="stack">
      <h2><a href={address('stacks')}>{t('nav.stacks')}</a> / <span class="mono">{name}</span></h2>
      <dl class="facts">
        {(Object.keys(facts) as (keyof typeof facts)[]).map((label) => (
          <div key={label}><dt>{t(label)}</dt><dd>{facts[label]}</dd></div>
        ))}
      </dl>
      {isInterrupted(of.summary) && <p class="failure" role="alert">{t('stacks.interrupted')}</p>}
      <Lock of={of} ask={ask} />
    </section>
  );
}

function Plan({ name, of, ask }: { name: string; of: StackPlan; ask: Part['ask'] }) {
  const { number } = of;
  const isPending = of.status === 'PENDING';
  const [isToggled, setToggled] = useState(false);
  const isOpen = isPending !== isToggled;
  const review = (approve: boolean): void => ask({
    title: t(approve ? 'stacks.approve' : 'stacks.reject'),
    body: t(approve ? 'stacks.approveBody' : 'stacks.rejectBody', { number, name, summary: visible(of.summary) }),
    run: () => api.stacks.reviewPlan({ name, number, approve }),
  });
  return (
    <div data-plan={number}>
      <div class="bar">
        <button type="button" class="link" aria-expanded={isOpen} onClick={() => setToggled(!isToggled)}>
          {t('stacks.planNumber', { number })}
        </button>
        <span class={isPending ? 'warn' : 'quiet'}>{t(`stacks.status.${of.status}`)}</span>
        {of.reviewer && <bdi>{t('stacks.reviewedBy', { user: visible(of.reviewer) })}</bdi>}
        <bdi>{visible(of.summary)}</bdi>
        <Age millis={of.timeMillis} />
        {isPending && <button type="button" class="primary" onClick={() => review(true)}>{t('stacks.approve')}</button>}
        {(isPending || of.status === 'APPROVED') && (
          <button type="button" onClick={() => review(false)}>{t('stacks.reject')}</button>
        )}
      </div>
      {isOpen && (
        <PlanText version={number} load={async () => (await api.stacks.getPlan({ name, number })).text} />
      )}
    </div>
  );
}

function Drift({ of }: { of: StackDetails }) {
  const { name, drift } = of.summary;
  const isShownAsPlan = of.plans.some((each) => each.number === drift.plan && each.status === 'PENDING');
  return (
    <section class="panel" data-test="drift">
      <h2>{t('stacks.drift')}</h2>
      <p>
        {drift.count > 0 && (
          <>
            <span class="warn">{t('stacks.differing', { count: count(drift.count) })}</span> {t('stacks.since')}{' '}
            <Age millis={drift.sinceMillis} />{' '}
          </>
        )}
        {drift.count === 0 && !drift.error && <><span class="good">{t('stacks.noDrift')}</span>{' '}</>}
        <span class="quiet">
          {t('stacks.checkedBy', { agent: visible(drift.agent) })} <Age millis={drift.checkedMillis} />
        </span>
      </p>
      {drift.error && <p class="failure" role="alert">{visible(drift.error.replaceAll('\n', ' '))}</p>}
      {drift.count > 0 && !isShownAsPlan && (
        <PlanText version={drift.checkedMillis} load={async () => (await api.stacks.getDrift({ name })).text} />
      )}
    </section>
  );
}

function Runs({ of }: { of: StackDetails }) {
  const [chosen, setChosen] = useState(0);
  const last = of.summary.run.number;
  const number = chosen || last;
  return (
    <section class="panel" data-test="runs">
      <h2>{t('stacks.runs')}</h2>
      <div class="bar">
        <span role="radiogroup" aria-label={t('stacks.runs')} class="choices">
          {of.runs.map((each) => (
            <button
              key={each.number}
              type="button"
              role="radio"
              aria-checked={each.number === number}
              onClick={() => setChosen(each.number === last ? 0 : each.number)}
            >
              {`${each.number} · ${t(`stacks.status.${each.status}`)}`}
            </button>
          ))}
        </span>
      </div>
      <RunGraph key={number} name={of.summary.name} number={number} />
    </section>
  );
}

/** One stack, updated live: its lock, drift, plans, runs and history. */
export function StackView({ name }: { name: string }) {
  const { value: of, failure } = useLatest(() => api.stacks.describe({ name }), FOLLOW_MILLIS);
  const [action, ask] = useState<Action | null>(null);
  const isRunning = of?.summary.run.status === 'RUNNING';
  return (
    <>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {of && <Head of={of} ask={ask} />}
      {of && isRunning && <Runs of={of} />}
      {of && of.summary.drift.checkedMillis > 0 && <Drift of={of} />}
      {of && of.plans.length > 0 && (
        <section class="panel" data-test="plans">
          <h2>{t('stacks.plans')}</h2>
          {of.plans.filter((each, i) => i < 3 || each.status === 'PENDING').map((each) => (
            <Plan key={each.number} name={name} of={each} ask={ask} />
          ))}
        </section>
      )}
      {of && of.runs.length > 0 && !isRunning && <Runs of={of} />}
      {of && of.versions.length > 0 && <Versions of={of} ask={ask} />}
      {of && of.events.length > 0 && <Events of={of} />}
      {action && (
        <Confirm
          title={action.title}
          body={action.body}
          action={action.title}
          run={async () => void (await action.run())}
          close={() => ask(null)}
        />
      )}
    </>
  );
}
