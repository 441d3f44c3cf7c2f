/** Parses Prometheus' text format, as far as the pages need it. */

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export type Figures = ReadonlyMap<string, readonly Sample[]>;

const LINE = /^([a-zA-Z_:][\w:]*)(?:\{(.*)\})? (\S+)$/;
const LABEL = /(\w+)="((?:\\.|[^"\\])*)"/g;

export function parse(text: string): Figures {
  const figures = new Map<string, Sample[]>();
  for (const line of text.split('\n')) {
    if (line.startsWith('#')) continue;
    const match = LINE.exec(line);
    if (!match) continue;
    const [, name = '', labelText = '', value = ''] = match;
    const labels: Record<string, string> = {};
    for (const [, label = '', content = ''] of labelText.matchAll(LABEL)) {
      labels[label] = content;
    }
    const samples = figures.get(name) ?? [];
    if (samples.length === 0) figures.set(name, samples);
    samples.push({ labels, value: value === '+Inf' ? Infinity : Number(value) });
  }
  return figures;
}

/** The metrics at one moment of the past. */
export interface PastSample {
  readonly atMillis: number;
  readonly figures: Figures;
}

/** Parses a member's history: a line with the ages of the samples, and a line with the values of each series. */
export function parseHistory(text: string, nowMillis: number): PastSample[] {
  const [head = '', ...lines] = text.split('\n');
  const ages = head.match(/\d+/g) ?? [];
  const series = lines.map((line) => [line.slice(0, line.lastIndexOf(' ')), line.split(' ').at(-1)?.split(',')]);
  return ages.map((age, i) => {
    // A list ends with the newest sample, and is shorter if its series is new.
    const page = series.map(([name, values]) => `${name} ${values?.at(i - ages.length) ?? ''}`).join('\n');
    return { atMillis: nowMillis - Number(age), figures: parse(page) };
  });
}

function valuesOf(figures: Figures, name: string, labels: Record<string, string>): number[] {
  return (figures.get(name) ?? [])
    .filter((sample) => Object.entries(labels).every(([label, value]) => sample.labels[label] === value))
    .map((sample) => sample.value);
}

/**
 * Returns the value of the sample with these labels; NaN if there is none. Several samples of a counter are added up.
 * Several samples of another metric give NaN, because a sum of timestamps or shares would be a wrong figure.
 */
export function figure(figures: Figures, name: string, labels: Record<string, string> = {}): number {
  const values = valuesOf(figures, name, labels);
  const isKnown = values.length === 1 || (values.length > 1 && name.endsWith('_total'));
  return isKnown ? values.reduce((sum, value) => sum + value) : NaN;
}

/** Returns the least of all samples of a metric; NaN if there is none. */
export function least(figures: Figures, name: string): number {
  return valuesOf(figures, name, {}).sort((a, b) => a - b)[0] ?? NaN;
}

/** Returns the number of values at or below each bound, summed over all other labels. */
function buckets(figures: Figures, name: string, labels: Record<string, string>): [number, number][] {
  const byBound = new Map<number, number>();
  for (const sample of figures.get(`${name}_bucket`) ?? []) {
    if (!Object.entries(labels).every(([label, value]) => sample.labels[label] === value)) continue;
    const bound = sample.labels['le'] === '+Inf' ? Infinity : Number(sample.labels['le']);
    byBound.set(bound, (byBound.get(bound) ?? 0) + sample.value);
  }
  return [...byBound].sort((a, b) => a[0] - b[0]);
}

/**
 * Returns a quantile of the values between two samples, interpolated within its bucket as Prometheus does;
 * NaN if there are none.
 */
export function quantile(
  before: Figures,
  after: Figures,
  name: string,
  q: number,
  labels: Record<string, string> = {},
): number {
  const old = new Map(buckets(before, name, labels));
  const fresh = buckets(after, name, labels).map(([bound, count]) => [bound, count - (old.get(bound) ?? 0)] as const);
  const total = fresh.at(-1)?.[1] ?? 0;
  if (total <= 0) return NaN;
  const rank = q * total;
  let [lowBound, lowCount] = [0, 0];
  for (const [bound, count] of fresh) {
    if (count >= rank) {
      if (bound === Infinity) return lowBound;
      return lowBound + ((bound - lowBound) * (rank - lowCount)) / Math.max(1, count - lowCount);
    }
    [lowBound, lowCount] = [bound, count];
  }
  return NaN;
}
