import type { Finding } from '../api/traffic';
import { belongsTo } from '../app/names';

/** Findings with the same check and advice, which may concern several members or names. */
export interface Problem {
  readonly key: string;
  readonly findings: readonly [Finding, ...Finding[]];
  /** Whether it concerns the viewer's team. */
  readonly isOwn: boolean;
}

/** The checks of what applications do. All others are about the cluster. */
const OF_APPLICATIONS = ['instances', 'dead-letters', 'consumer-lag', 'topic-quota', 'transactions', 'limits'];

/** The checks of how the cluster was set up. Their warnings stay for a long time, and nothing has happened. */
const OF_SET_UP = ['members', 'auth', 'anonymous', 'encryption', 'backup', 'backup-settings'];

/** Whether the list may leave a problem out until the user asks for all. */
export function isStanding({ findings: [{ grade, check }] }: Problem): boolean {
  return grade === 'WARNING' && OF_SET_UP.includes(check);
}

/**
 * Groups the findings that are problems, and sorts them: those of the viewer's team, errors, warnings about
 * applications, other warnings, and last those about the set-up.
 *
 * @param team the selected team; empty for none
 * @param isMember whether the viewer belongs to a team. It then gets no findings about applications of others
 */
export function problemsOf(findings: readonly Finding[], team: string, isMember: boolean): Problem[] {
  const problems = new Map<string, Problem>();
  for (const each of findings.filter(({ grade }) => grade === 'FAILED' || grade === 'WARNING')) {
    const isOwn = OF_APPLICATIONS.includes(each.check) && (isMember || (team !== '' && belongsTo(team, each.subject)));
    const key = `${isOwn} ${each.grade} ${each.check} ${each.advice}`;
    const known = problems.get(key)?.findings;
    problems.set(key, { key, isOwn, findings: known ? [...known, each] : [each] });
  }
  const rank = ({ isOwn, findings: [{ grade, check }] }: Problem): number =>
    (isOwn ? 0 : 4) + (grade === 'FAILED' ? 0 : 2) + (OF_APPLICATIONS.includes(check) ? 0 : 1);
  return [...problems.values()].sort((a, b) => rank(a) - rank(b) || Number(isStanding(a)) - Number(isStanding(b)));
}
