import type { LockClaim, SessionClient } from '#api';
import { visible } from '../api/bytes';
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

/** A holder or a waiting client, with all that the cluster knows about it. All of it is untrusted text. */
export function Claimant(props: { of: LockClaim }) {
  const { label, owner, session } = props.of;
  return (
    <div class="client">
      {label && <bdi class="label">{visible(label)}</bdi>} <bdi class="mono">{visible(owner)}</bdi>{' '}
      {!owner.includes(session) && <small class="quiet mono tail">{visible(session)}</small>}
      <ClientLine of={props.of.client} />
    </div>
  );
}

/** The approximate time of the grant or request; 0 if it is unknown. */
export function StartTime(props: { millis: number }) {
  if (props.millis === 0) return <span class="quiet">{t('unknown')}</span>;
  return <Age millis={props.millis} />;
}

/** The time since then. */
export function Elapsed(props: { millis: number }) {
  if (props.millis === 0) return <span class="quiet">{t('unknown')}</span>;
  return <span>{duration(Math.max(0, Math.floor((second.value - props.millis) / 1_000)))}</span>;
}
