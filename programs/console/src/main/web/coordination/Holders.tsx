import type { Holder, SessionClient, Waiter } from '#api';
import { visible } from '../api/bytes';
import { leaseName } from '../api/leases';
import { second, Age } from '../parts/Age';
import { duration, t } from '../text';

/** Where the client of a session runs, and its user. */
export function ClientLine(props: { of: SessionClient }) {
  const known = (['application', 'host', 'address', 'user'] as const).filter((each) => props.of[each]);
  return (
    <div data-test="client">
      {known.map((each) => (
        <span key={each}><small class="quiet">{t(`locks.${each}`)}</small> <bdi>{visible(props.of[each])}</bdi> </span>
      ))}
    </div>
  );
}

/** A client: the label of its session, the owner, and the session. All of them are untrusted text. */
export function ClaimantLabel(props: { of: Holder | Waiter }) {
  const { label, claimant: { owner, session } } = props.of;
  return (
    <div>
      <ClientLine of={props.of.client} />
      {label && <bdi class="label">{visible(label)}</bdi>} <bdi class="mono">{visible(owner)}</bdi>{' '}
      <small class="quiet mono">{leaseName(session)}</small>
    </div>
  );
}

/** The approximate time of the grant or request; unknown if it was before the member started. */
export function StartTime(props: { millis: number }) {
  if (props.millis === 0) return <span class="quiet" title={t('locks.longAgo')}>{t('unknown')}</span>;
  return <Age millis={props.millis} />;
}

/** The time since then. */
export function Elapsed(props: { millis: number }) {
  if (props.millis === 0) return <span class="quiet" title={t('locks.longAgo')}>{t('unknown')}</span>;
  return <span>{duration(Math.max(0, Math.floor((second.value - props.millis) / 1_000)))}</span>;
}
