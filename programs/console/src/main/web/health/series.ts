import { figure, quantile, type Figures, type PastSample } from '../api/metrics';
import { colourOf, titleOf } from '../api/traffic';
import type { Text } from '../text';

/** The charts, and how their values are computed from two successive samples of the metrics. */

export interface Line {
  readonly text: Text;
  /** Shown in place of the text. */
  readonly label?: string;
  /** The number of its colour, if that is not its position. */
  readonly colour?: number;
  readonly value: (before: Figures, after: Figures, seconds: number) => number;
}

export interface Chart {
  readonly title: Text;
  readonly unit: 'perSecond' | 'seconds' | 'bytes' | 'count';
  readonly lines: readonly Line[];
}

function rate(text: Text, name: string, labels: Record<string, string> = {}): Line {
  return {
    text,
    value: (before, after, seconds) =>
      Math.max(0, (figure(after, name, labels) - figure(before, name, labels)) / seconds),
  };
}

function gauge(text: Text, name: string, labels: Record<string, string> = {}): Line {
  return { text, value: (_, after) => figure(after, name, labels) };
}

function percentile(text: Text, name: string, q: number, labels: Record<string, string> = {}): Line {
  return { text, value: (before, after) => quantile(before, after, name, q, labels) };
}

const STAGES = 'althing_write_stage_seconds';
const SYNC = 'etcd_disk_wal_fsync_duration_seconds';

const REQUESTS = 'althing_protocol_requests_total';

function byProtocol(protocols: readonly string[]): Chart[] {
  const chart = (title: Text, unit: Chart['unit'], line: typeof rate, name: string): Chart => ({
    title,
    unit,
    lines: protocols.map((protocol) => (
      { ...line(title, name, { protocol }), label: titleOf(protocol), colour: colourOf(protocol) }
    )),
  });
  return [
    chart('health.requests', 'perSecond', rate, REQUESTS),
    chart('health.errors', 'perSecond', rate, 'althing_protocol_errors_total'),
    chart('health.connections', 'count', gauge, 'althing_protocol_connections'),
  ];
}

const CHARTS: readonly Chart[] = [
  {
    title: 'health.throughput',
    unit: 'perSecond',
    lines: [
      rate('health.puts', 'etcd_mvcc_put_total'),
      rate('health.ranges', 'etcd_mvcc_range_total'),
      rate('health.deletes', 'etcd_mvcc_delete_total'),
      rate('health.events', 'etcd_debugging_mvcc_events_total'),
    ],
  },
  {
    title: 'health.writes',
    unit: 'seconds',
    lines: [
      percentile('health.queued', STAGES, 0.99, { stage: 'queued' }),
      percentile('health.journal', STAGES, 0.99, { stage: 'journal' }),
      percentile('health.commit', STAGES, 0.99, { stage: 'commit' }),
      percentile('health.apply', STAGES, 0.99, { stage: 'apply' }),
    ],
  },
  {
    title: 'health.sync',
    unit: 'seconds',
    lines: [
      percentile('health.p50', SYNC, 0.5),
      percentile('health.p90', SYNC, 0.9),
      percentile('health.p99', SYNC, 0.99),
    ],
  },
  {
    title: 'health.reads',
    unit: 'seconds',
    lines: [
      percentile('health.range99', 'etcd_server_range_duration_seconds', 0.99),
      percentile('health.readIndex99', 'althing_read_index_seconds', 0.99),
    ],
  },
  {
    title: 'health.lag',
    unit: 'count',
    lines: [
      gauge('health.applyLag', 'althing_apply_lag_entries'),
      gauge('health.pending', 'etcd_server_proposals_pending'),
    ],
  },
  {
    title: 'health.db',
    unit: 'bytes',
    lines: [
      gauge('health.inUse', 'etcd_mvcc_db_total_size_in_use_in_bytes'),
      gauge('health.files', 'etcd_mvcc_db_total_size_in_bytes'),
    ],
  },
];

const KEPT_SECONDS = 600;

/** Over a shorter time, a single request would look like a high rate. */
const SPACING_MILLIS_MIN = 500;

/** The samples of one member; those of the last ten minutes are kept. */
export class Recording {
  /** The names of the protocols that the member serves. */
  protocols: string | null = null;
  charts: readonly Chart[] = [];
  times: number[] = [];
  values: number[][][] = [];
  private latest: Figures | null = null;
  private latestMillis = 0;

  /** Adds those samples of the member's history that are newer than the recording. */
  catchUp(history: readonly PastSample[]): void {
    for (const { figures, atMillis } of history) {
      if (atMillis > this.latestMillis + SPACING_MILLIS_MIN) this.add(figures, atMillis);
    }
  }

  add(figures: Figures, atMillis: number): void {
    const names = (figures.get(REQUESTS) ?? []).map(({ labels }) => labels['protocol'] ?? '');
    if (names.join() !== this.protocols) {
      this.protocols = names.join();
      this.charts = [...byProtocol(names.sort((a, b) => colourOf(a) - colourOf(b))), ...CHARTS];
      this.times = [];
      this.values = this.charts.map((chart) => chart.lines.map(() => []));
    }
    const before = this.latest;
    if (before) {
      const seconds = Math.max(0.001, (atMillis - this.latestMillis) / 1_000);
      this.times.push(atMillis / 1_000);
      this.charts.forEach((chart, c) =>
        chart.lines.forEach((line, l) => this.values[c]?.[l]?.push(line.value(before, figures, seconds))),
      );
      while ((this.times[0] ?? Infinity) < atMillis / 1_000 - KEPT_SECONDS) {
        this.times.shift();
        this.values.forEach((chart) => chart.forEach((line) => line.shift()));
      }
    }
    this.latest = figures;
    this.latestMillis = atMillis;
  }
}
