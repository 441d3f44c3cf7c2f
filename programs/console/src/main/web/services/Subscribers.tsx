import { useState } from 'preact/hooks';
import type { ServiceSubscriber } from '#api';
import { activityOf } from '../api/activity';
import { visible } from '../api/bytes';
import { nameOf } from '../api/cluster';
import { Refusal, user } from '../api/gateway';
import { picture } from '../app/state';
import { Age } from '../parts/Age';
import { useRefresh } from '../parts/useRefresh';
import { count, t } from '../text';

const FOLLOW_MILLIS = 3_000;
const SHOWN = 200;

interface Found extends ServiceSubscriber {
  /** The name of the member at which it subscribes. */
  readonly member: string;
}

/** The subscribers at all members that respond. */
async function subscribersOf(service: string): Promise<{ all: readonly Found[]; isDenied: boolean }> {
  const members = (picture.peek()?.members ?? []).filter((member) => member.status);
  const answers = await Promise.allSettled(members.map((member) => activityOf(member.id)));
  const all = answers.flatMap((answer, i) =>
    answer.status === 'fulfilled'
      ? answer.value.subscribers
          .filter((each) => each.service === service)
          .map((each) => ({ ...each, member: nameOf(members[i]!) }))
      : [],
  );
  const isDenied = answers.some(
    (answer) => answer.status === 'rejected' && answer.reason instanceof Refusal && answer.reason.isDenied,
  );
  return { all, isDenied };
}

/** The clients that the cluster tells of each change of a service. */
export function Subscribers(props: { service: string }) {
  const [found, setFound] = useState<readonly Found[] | null>(null);
  const [isDenied, setDenied] = useState(false);
  async function load(isOver: () => boolean): Promise<boolean> {
    const fresh = await subscribersOf(props.service);
    if (isOver()) return false;
    setFound(fresh.all);
    setDenied(fresh.isDenied);
    // A missing permission will not change soon, so do not retry.
    return !fresh.isDenied;
  }
  useRefresh(load, FOLLOW_MILLIS, [props.service]);
  if (isDenied) return <p class="quiet">{t('subscribers.denied', { name: user.value })}</p>;
  if (!found) return null;
  return (
    <div data-test="subscribers">
      <h3>{t('subscribers.title', { count: count(found.length) })}</h3>
      {found.length === 0 && <p class="quiet">{t('subscribers.none')}</p>}
      {found.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>{t('subscribers.client')}</th>
              <th>{t('login.name')}</th>
              <th>{t('locks.since')}</th>
              <th>{t('members.name')}</th>
            </tr>
          </thead>
          <tbody>
            {found.slice(0, SHOWN).map((each, i) => (
              <tr key={i}>
                <td class="mono">{visible(each.client) || t('unknown')}</td>
                <td><bdi>{visible(each.user) || '–'}</bdi></td>
                <td><Age millis={each.sinceMillis} /></td>
                <td>{visible(each.member)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {found.length > SHOWN && <p class="quiet">{t('leases.more', { count: count(found.length - SHOWN) })}</p>}
    </div>
  );
}
