import type { BranchDescription, TransactionDescription } from '#api';
import { visible } from '../api/bytes';
import { second } from '../parts/Age';
import { duration, t } from '../text';

const KINDS = ['attempt', 'forward', 'failed', 'backward'] as const;

interface Phase {
  readonly kind: (typeof KINDS)[number];
  readonly from: number;
  /** 0 while it lasts. */
  readonly to: number;
}

function phasesOf({ times, state, tried, failures }: BranchDescription, isSaga: boolean): Phase[] {
  if (!times) return [];
  // A step of a saga that is undone may have succeeded before; otherwise its calls were given up or refused.
  const hasFailed = times.forwardEndedMillis === 0
    ? failures > 0
    : state === 'BRANCH_REFUSED' || (state === 'BRANCH_RESOLVED' && !times.backwardMillis)
      || (isSaga && tried !== 'TRY_DONE');
  const phases: Phase[] = [
    { kind: 'attempt', from: isSaga ? 0 : times.addedMillis, to: times.triedMillis || times.addedMillis },
    { kind: hasFailed ? 'failed' : 'forward', from: times.forwardMillis, to: times.forwardEndedMillis },
    { kind: 'backward', from: times.backwardMillis, to: times.backwardEndedMillis },
  ];
  return phases.filter((each) => each.from > 0);
}

function lasted(millis: number): string {
  const text = millis < 1_000 ? `${Math.round(Math.max(0, millis))} ms` : duration(millis / 1_000);
  return text.replaceAll(' ', '\u00a0');
}

/** The phases of each branch on one axis, from the beginning of the transaction to its end or to now. */
export function Timeline({ of }: { of: TransactionDescription }) {
  if (of.branches.length === 0) return <p class="quiet">{t('timeline.none')}</p>;
  const isSaga = of.summary.kind === 'SAGA';
  const rows = of.branches.map((each) => ({ name: each.spec.name, phases: phasesOf(each, isSaga) }));
  const all = rows.flatMap((each) => each.phases);
  const known = all.flatMap(({ from, to }) => [from, to || from]);
  const begin = Math.min(of.summary.beganMillis, ...known);
  const end = Math.max(begin + 1, of.summary.endedMillis || second.value, ...known);
  const share = (millis: number): string => `${(100 * millis) / (end - begin)}%`;
  const took = ({ from, to }: Phase): number => (to || end) - from;
  return (
    <div class="timeline" data-test="timeline">
      <p class="legend">
        {KINDS.filter((kind) => all.some((each) => each.kind === kind)).map((kind) => (
          <span key={kind} class={kind}>{t(`timeline.${kind}`)}</span>
        ))}
      </p>
      {rows.map(({ name, phases }) => (
        <div key={name} class="lane" data-lane={name}>
          <bdi class="mono" title={visible(name)}>{visible(name)}</bdi>
          <div class="track">
            {phases.map((each) => (
              <span
                key={each.kind}
                class={`${each.kind}${each.to === 0 ? ' lasting' : ''}`}
                style={{ left: share(each.from - begin), width: share(took(each)) }}
                title={t('timeline.phase', {
                  phase: t(`timeline.${each.kind}`), start: lasted(each.from - begin), took: lasted(took(each)),
                })}
              />
            ))}
          </div>
          <small class="quiet">
            {phases.filter((each) => took(each) > 0).map((each) => lasted(took(each))).join(' + ') || '–'}
          </small>
        </div>
      ))}
      <div class="lane">
        <span />
        <div class="axis">{[0, 0.5, 1].map((each) => <span key={each}>{lasted(each * (end - begin))}</span>)}</div>
      </div>
    </div>
  );
}
