import { colourOf, titleOf, type ProtocolSum, type Traffic } from '../api/traffic';
import { memberName } from '../app/state';
import { clockTime, count, t } from '../text';
import { ceiling, secondsSince, smoothed, spanOf } from './figures';

/** All drawings are 100 high, have one unit of width for each second, and are stretched. */
function points(values: readonly number[], top: number): string[] {
  return values.map((value, x) => `${x},${(100 - (100 * value) / top).toFixed(1)}`);
}

export function Sparkline(props: { of: ProtocolSum; span: number }) {
  const values = smoothed(props.of.recentRequests, props.span);
  const line = points(values, 1.1 * Math.max(1, ...values)).join(' ');
  return (
    <svg
      class={`sparkline series-${colourOf(props.of.name)}`}
      viewBox={`0 0 ${props.span - 1} 100`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      <polygon points={`0,100 ${line} ${props.span - 1},100`} />
      <polyline points={line} />
    </svg>
  );
}

/** The requests of all protocols on top of each other, with errors and changes of the leader. */
export function TrafficChart(props: { traffic: Traffic }) {
  const { traffic } = props;
  const span = spanOf(traffic);
  let totals = new Array<number>(span).fill(0);
  const layers = traffic.protocols.map((protocol) => {
    const below = totals;
    totals = smoothed(protocol.recentRequests, span).map((value, x) => value + (below[x] ?? 0));
    return { name: protocol.name, below, above: totals };
  });
  const top = ceiling(1.15 * Math.max(...totals));
  const failed = totals.map((_, x) => x)
    .filter((x) => traffic.protocols.some((each) => each.recentErrors.at(x - span)));
  const changes = traffic.leaderChanges.filter((each) => secondsSince(traffic, each) < span);
  return (
    <section class="panel traffic">
      <h2>{t('overview.chart')}</h2>
      <div class="figure">
        <div class="y">
          {[1, 0.5, 0].map((each) => <span key={each} data-figure={`axis ${each}`}>{count(each * top)}</span>)}
        </div>
        <div class="area">
          <svg viewBox={`0 0 ${span - 1} 100`} preserveAspectRatio="none" role="img" aria-label={t('overview.chart')}>
            <path class="grid" d={`M0 0H${span}M0 50H${span}M0 100H${span}`} />
            {layers.map(({ name, below, above }) => (
              <polygon
                key={name}
                class={`series-${colourOf(name)}`}
                points={[...points(above, top), ...points(below, top).reverse()].join(' ')}
              >
                <title>{titleOf(name)}</title>
              </polygon>
            ))}
            <path class="failed" d={failed.map((x) => `M${x} 0v8`).join('')}>
              <title>{t('overview.errorsTitle')}</title>
            </path>
          </svg>
          {changes.map((each) => {
            const share = secondsSince(traffic, each) / (span - 1);
            return (
              <div key={each.term} class={share > 0.5 ? 'marker early' : 'marker'} style={{ right: `${100 * share}%` }}>
                {each === changes.at(-1) && <span>{t('head.leader', { name: memberName(each.to) })}</span>}
              </div>
            );
          })}
        </div>
        <div class="x">
          {[1, 0.5, 0].map((each) => (
            <span key={each} data-figure={`time ${each}`}>{clockTime(traffic.now - each * span * 1_000)}</span>
          ))}
        </div>
      </div>
    </section>
  );
}
