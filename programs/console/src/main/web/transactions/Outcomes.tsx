import { useRef, useState } from 'preact/hooks';
import { api } from '#api';
import { reason } from '../api/gateway';
import { useRefresh } from '../parts/useRefresh';
import { clockTime, count, dateTime, t } from '../text';

const FOLLOW_MILLIS = 2_000;
const BARS = 60;

/** The length of a bar's interval in milliseconds, by the time that all bars cover. */
const SPANS = { minutes: 5_000, hour: 60_000, day: 24 * 60_000 } as const;
type Span = keyof typeof SPANS;

interface Bar {
  readonly from: number;
  committed: number;
  rolledBack: number;
}

/** Returns the bars up to now. Of the known ones, only the last that has transactions and later ones are read again. */
async function nextBars(known: readonly Bar[], interval: number): Promise<Bar[]> {
  const latest = known.findLast((each) => each.committed + each.rolledBack > 0)?.from ?? 0;
  const now = Math.floor(Date.now() / interval) * interval;
  const fromMillis = Math.max(latest, now - (BARS - 1) * interval);
  const bars = new Map(known.filter((each) => each.from < fromMillis).map((each) => [each.from, each]));
  const barAt = (from: number): Bar => bars.get(from) ?? { from, committed: 0, rolledBack: 0 };
  let page = '';
  do {
    const found = await api.transactions.countOutcomes({ fromMillis, intervalMillis: interval, page });
    for (const each of found.intervals) {
      const bar = barAt(each.fromMillis);
      bar.committed += each.committed;
      bar.rolledBack += each.rolledBack;
      bars.set(bar.from, bar);
    }
    page = found.nextPage;
  } while (page);
  // The cluster's clock may be ahead of the browser's.
  const last = Math.max(now, ...bars.keys());
  return Array.from({ length: BARS }, (_, i) => barAt(last - (BARS - 1 - i) * interval));
}

function Column({ of, most }: { of: Bar; most: number }) {
  const part = (kind: string, value: number) =>
    value > 0 && <span class={kind} style={{ height: `${(100 * value) / most}%` }} />;
  const { committed, rolledBack } = of;
  return (
    <div title={t('outcomes.bar', { time: dateTime(of.from), committed, rolledBack })}>
      {part('backward', rolledBack)}
      {part('forward', committed)}
    </div>
  );
}

function Chart({ span }: { span: Span }) {
  const known = useRef<readonly Bar[]>([]);
  const [bars, setBars] = useState(known.current);
  const [failure, setFailure] = useState('');
  useRefresh(async (isOver) => {
    try {
      known.current = await nextBars(known.current, SPANS[span]);
      if (isOver()) return;
      setBars(known.current);
      setFailure('');
    } catch (error) {
      if (!isOver()) setFailure(reason(error));
    }
  }, FOLLOW_MILLIS, []);

  const committed = bars.reduce((sum, each) => sum + each.committed, 0);
  const rolledBack = bars.reduce((sum, each) => sum + each.rolledBack, 0);
  const most = Math.max(1, ...bars.map((each) => each.committed + each.rolledBack));
  return (
    <>
      {failure && <p class="failure" role="alert">{failure}</p>}
      <p class="legend">
        <span class="forward">{t('transaction.COMMITTED')} <b>{count(committed)}</b></span>
        <span class="backward">{t('transaction.ROLLED_BACK')} <b>{count(rolledBack)}</b></span>
        <span class="aside">{t(`outcomes.per.${span}`)}</span>
      </p>
      <div class="bars" role="img" aria-label={t('outcomes.title')} data-most={count(most)}>
        {bars.map((each) => <Column key={each.from} of={each} most={most} />)}
      </div>
      <div class="axis">
        {[0, 15, 30, 45, 59].map((i) => <span key={i}>{bars[i] ? clockTime(bars[i].from) : '\u00a0'}</span>)}
      </div>
    </>
  );
}

/** How many transactions were committed and rolled back over time, as far as the cluster keeps them. */
export function Outcomes() {
  const [span, setSpan] = useState<Span>('minutes');
  return (
    <section class="panel outcomes" data-test="outcomes">
      <h2>
        {t('outcomes.title')}
        <span role="radiogroup" aria-label={t('outcomes.span')} class="choices aside">
          {(Object.keys(SPANS) as Span[]).map((each) => (
            <button key={each} type="button" role="radio" aria-checked={span === each} onClick={() => setSpan(each)}>
              {t(`outcomes.${each}`)}
            </button>
          ))}
        </span>
      </h2>
      <Chart key={span} span={span} />
    </section>
  );
}
