import { useState } from 'preact/hooks';
import type { LimitUsage, UserUsage } from '#api';
import { activityOf } from '../api/activity';
import { visible } from '../api/bytes';
import { picture } from '../app/state';
import { nameOf } from '../api/cluster';
import { useRefresh } from '../parts/useRefresh';
import { count, t } from '../text';
import { amount, KINDS, type Kind } from './limitKinds';

const FOLLOW_MILLIS = 3_000;

/** What the members report of one user. */
interface Row {
  readonly user: string;
  readonly reports: readonly LimitUsage[];
}

/** Adds the members' figures up. Each member knows all stored bytes. */
function total(row: Row, kind: Kind, figure: 'used' | 'delayed' | 'refused'): number {
  const values = row.reports.filter((each) => each.limit === kind).map((each) => each[figure]);
  return kind === 'stored-bytes' ? Math.max(0, ...values) : values.reduce((sum, value) => sum + value, 0);
}

function slowedBy(row: Row): string {
  return KINDS.filter((kind) => total(row, kind, 'delayed') + total(row, kind, 'refused') > 0)
    .map((kind) =>
      t('usage.slowed', {
        limit: kind,
        delayed: count(total(row, kind, 'delayed')),
        refused: count(total(row, kind, 'refused')),
      }),
    )
    .join('; ');
}

/** Returns first the users that are being slowed, then those with the most requests. */
function rowsOf(all: readonly UserUsage[]): Row[] {
  const requests = (row: Row): number => total(row, 'requests-per-second', 'used');
  return [...new Set(all.map((each) => each.user))]
    .map((user) => ({ user, reports: all.filter((each) => each.user === user).flatMap((each) => each.limits) }))
    .sort((a, b) => Number(!slowedBy(a)) - Number(!slowedBy(b)) || requests(b) - requests(a));
}

/** What each user uses at all members together, and which limits slow it. */
export function Usage() {
  const [rows, setRows] = useState<readonly Row[] | null>(null);
  const [silent, setSilent] = useState('');
  const members = picture.value?.members ?? [];

  async function load(isOver: () => boolean): Promise<void> {
    const answers = await Promise.allSettled(members.map((member) => activityOf(member.id)));
    if (isOver() || members.length === 0) return;
    setRows(rowsOf(answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value.users : []))));
    setSilent(members.filter((_, i) => answers[i]?.status === 'rejected').map(nameOf).join(', '));
  }

  useRefresh(load, FOLLOW_MILLIS, [members.map((member) => member.id).join()]);

  if (!rows) return null;
  return (
    <section class="panel" data-test="usage">
      <h2>{t('usage.title')}</h2>
      {rows.length === 0 && <p class="quiet">{t('usage.none')}</p>}
      {rows.length > 0 && (
        <div class="wide-table">
          <table>
            <thead>
              <tr>
                <th>{t('login.name')}</th>
                {KINDS.map((kind) => <th key={kind} class="number">{t(`limit.${kind}`)}</th>)}
                <th>{t('usage.slowedBy')}</th>
              </tr>
            </thead>
            <tbody>
              {rows.map((row) => (
                <tr key={row.user}>
                  <td><bdi>{visible(row.user)}</bdi></td>
                  {KINDS.map((kind) => <td key={kind} class="number">{amount(kind, total(row, kind, 'used'))}</td>)}
                  <td class="warn">{slowedBy(row)}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {silent && <p class="warn">{t('usage.silent', { members: visible(silent) })}</p>}
      <p class="quiet"><small>{t('usage.note')}</small></p>
    </section>
  );
}
