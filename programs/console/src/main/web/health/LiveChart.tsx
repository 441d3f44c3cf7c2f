import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { redraw } from '../app/theme';
import { count, duration, language, rate, size, t } from '../text';
import type { Chart as Measured, Line } from './series';

/** A chart without the source of its values. */
type Chart = Omit<Measured, 'lines'> & { readonly lines: readonly Omit<Line, 'value'>[] };

const HEIGHT = 170;
const AXIS_WIDTH = 64;
const WHOLE_STEPS = Array.from({ length: 15 }, (_, i) => [1, 2, 5].map((each) => each * 10 ** i)).flat();

/** A longer legend leaves out the lines that have been 0 all the time. */
const LEGEND_MAX = 4;

/** The shortest time axis; it grows with the data. */
const SPAN_SECONDS = 60;

function span(first = Infinity, last = Date.now() / 1_000): [number, number] {
  return [Math.min(first, last - SPAN_SECONDS), last];
}

function format(chart: Chart, value: number | null): string {
  if (value === null || Number.isNaN(value)) return '–';
  switch (chart.unit) {
    case 'seconds':
      return duration(value);
    case 'bytes':
      return size(Math.round(value));
    case 'perSecond':
      return value < 1 ? String(Number(value.toFixed(2))) : rate(value);
    case 'count':
      return count(value);
  }
}

/** Returns the value of a colour in the current theme, which a canvas does not know. */
function colour(name: string): string {
  const probe = document.body.appendChild(document.createElement('span'));
  probe.style.color = `var(${name})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

/** Returns the indexes of the values of a series that have no value beside them. */
function lonely(plot: uPlot, series: number): number[] {
  const values = Array.from(plot.data[series] ?? [], (value) => value ?? null);
  const has = (i: number): boolean => (values[i] ?? null) !== null;
  return values.map((_, i) => i).filter((i) => has(i) && !has(i - 1) && !has(i + 1));
}

function options(chart: Chart, width: number): uPlot.Options {
  const axis: uPlot.Axis = {
    stroke: colour('--quiet'),
    grid: { stroke: colour('--line'), width: 1 },
    ticks: { show: false },
    font: '11px system-ui, sans-serif',
  };
  const steps = chart.unit === 'count' ? { incrs: WHOLE_STEPS } : {};
  return {
    width,
    height: HEIGHT,
    cursor: { points: { size: 6 }, drag: { x: false, y: false } },
    scales: {
      // For a single sample, uPlot would propose an axis of years.
      x: { range: ({ data: [times] }) => span(times[0], times[times.length - 1]) },
      y: { range: (_, __, max) => [0, max > 0 ? max * 1.1 : 1] },
    },
    axes: [
      { ...axis, size: 28, values: '{HH}:{mm}:{ss}', space: 80 },
      { ...axis, size: AXIS_WIDTH, values: (_, ticks) => ticks.map((tick) => format(chart, tick)), ...steps },
    ],
    series: [
      { label: t('health.time'), value: '{HH}:{mm}:{ss}' },
      ...chart.lines.map((line, i) => ({
        label: line.label ?? t(line.text),
        stroke: colour(`--series-${line.colour ?? i + 1}`),
        dash: i === 0 || line.colour ? [] : [8 - 2 * i, 3],
        width: 1.5,
        spanGaps: false,
        // A value between two gaps has no line, and so needs a dot.
        points: { show: false, size: 4, filter: lonely },
        value: (_: uPlot, value: number | null) => format(chart, value),
      })),
    ],
  };
}

/** A line chart of the last minutes, with the values under the pointer below it. */
export function LiveChart(props: {
  chart: Chart;
  /** Follows the title. */
  subject?: string;
  times: number[];
  values: number[][];
  version: number;
}) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const data = (): uPlot.AlignedData => [
    props.times,
    ...props.values.map((line) => line.map((value) => (Number.isNaN(value) ? null : value))),
  ];
  useEffect(() => {
    const element = box.current;
    if (!element) return;
    const made = new uPlot(options(props.chart, element.clientWidth), data(), element);
    plot.current = made;
    const observer = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height: HEIGHT }));
    observer.observe(element);
    return () => {
      observer.disconnect();
      made.destroy();
      plot.current = null;
    };
  }, [redraw.value, language.value]);
  useEffect(() => plot.current?.setData(data()), [props.version]);
  const latest = props.values.map((line) => line.at(-1) ?? NaN);
  const isNamed = (i: number): boolean => props.values.length <= LEGEND_MAX || !!props.values[i]?.some((v) => v > 0);
  return (
    <section class="panel chart">
      <h2>{t(props.chart.title)}{props.subject && <bdi class="subject">{props.subject}</bdi>}</h2>
      <p class="now">
        {props.chart.lines.map((line, i) => isNamed(i) && (
          <span key={i} class={`series-${line.colour ?? i + 1}`}>
            <bdi class="series-name">{line.label ?? t(line.text)}</bdi>{' '}
            <b data-figure={`${line.text} ${line.label ?? ''}`.trim()}>{format(props.chart, latest[i] ?? NaN)}</b>
          </span>
        ))}
        {props.values.length > 0 && !props.values.some((_, i) => isNamed(i)) && t('load.none')}
      </p>
      <div ref={box} class="plot" />
    </section>
  );
}
