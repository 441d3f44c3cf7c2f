import { leaderOf, nameOf } from '../api/cluster';
import { traffic, type Traffic } from '../api/traffic';
import { address } from '../app/route';
import { memberName, picture } from '../app/state';
import { MigrationHint } from '../migrations/MigrationHint';
import { useLatest } from '../parts/useLatest';
import { count, dateTime, rate, t } from '../text';
import { Attention } from './Attention';
import { AFTER_CHANGE_SECONDS, around, BEFORE_CHANGE_SECONDS, sum } from './figures';
import { Protocols } from './Protocols';
import { TrafficChart } from './TrafficChart';

const PERIOD_MILLIS = 1_000;

function Members() {
  const members = [...(picture.value?.members ?? [])].sort((a, b) => nameOf(a).localeCompare(nameOf(b)));
  const leader = picture.value && leaderOf(picture.value);
  return (
    <div>
      <dt>{t('members.title')}</dt>
      <dd class="members">
        {members.map((each) => (
          <a
            key={each.id}
            href={address('cluster')}
            class={each === leader ? 'leader' : each.status ? '' : 'silent'}
            data-member={nameOf(each)}
          >
            {nameOf(each)}
            {each === leader && <small>{t('role.leader')}</small>}
            {!each.status && <small>{t('overview.down')}</small>}
          </a>
        ))}
      </dd>
    </div>
  );
}

function Totals(props: { traffic: Traffic }) {
  const { protocols } = props.traffic;
  const errors = sum(protocols.map((each) => sum(each.recentErrors)));
  return (
    <dl class="tiles">
      <Members />
      <div>
        <dt>{t('overview.on')}</dt>
        <dd data-figure="protocols">
          {protocols.filter((each) => each.members.length > 0).length} <small>/ {protocols.length}</small>
        </dd>
      </div>
      <div>
        <dt>{t('overview.rate')}</dt>
        <dd data-figure="rate">{rate(sum(protocols.map((each) => each.requestsPerSecond)))}</dd>
      </div>
      <div title={t('overview.errorsTitle')}>
        <dt>{t('overview.errors')}</dt>
        <dd class={errors > 0 ? 'bad' : 'good'} data-figure="errors">{count(errors)}</dd>
      </div>
    </dl>
  );
}

/** The last change of the leader, and what it meant for clients. */
function Failover(props: { traffic: Traffic }) {
  const change = props.traffic.leaderChanges.at(-1);
  const counts = change && around(props.traffic, change);
  if (!change || !counts) return null;
  const values = {
    from: memberName(change.from), to: memberName(change.to), time: dateTime(change.atMillis),
    requests: count(counts.requests), errors: count(counts.errors),
    before: BEFORE_CHANGE_SECONDS, after: AFTER_CHANGE_SECONDS,
  };
  return (
    <p class={`failover ${counts.errors > 0 ? 'failed' : ''}`}>
      <strong data-figure="failover">
        {t('failover.title', values)} {t(counts.errors > 0 ? 'failover.errors' : 'failover.noErrors', values)}
      </strong>{' '}
      <span class="quiet" data-figure="failover requests">
        {t('failover.counted', values)} {props.traffic.silent.includes(values.from) && t('failover.uncounted', values)}
      </span>
    </p>
  );
}

/** The first page: what the cluster serves, and what needs attention. */
export function Overview() {
  const { value, failure } = useLatest(traffic, PERIOD_MILLIS);
  if (!value) return failure ? <p class="failure">{failure}</p> : null;
  return (
    <>
      {failure && <p class="failure" role="alert">{failure}</p>}
      <Totals traffic={value} />
      <MigrationHint />
      <Failover traffic={value} />
      <div class="now-and-next">
        <TrafficChart traffic={value} />
        <Attention />
      </div>
      <Protocols traffic={value} />
    </>
  );
}
