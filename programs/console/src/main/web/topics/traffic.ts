import type { SubscriptionDescription, TopicDescription } from '#api';
import { figure, type PastSample } from '../api/metrics';

/** Rates and lags of topics, from successive responses of the list. */

/** Ten minutes of a list that is loaded every two seconds. */
const SAMPLES_MAX = 300;

/** Over a shorter time, a single message would look like a high rate. */
const SECONDS_MIN = 1;

/** After a longer pause, the lines have a gap. */
const SECONDS_MAX = 25;

const RECEIVED = 'althing_topic_messages_total';
const LAGS = 'althing_group_waiting_messages';

/** Returns the number of messages that no consumer has yet. */
export function waiting(of: SubscriptionDescription): number {
  return of.waiting + of.retries + of.blocked;
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, each) => total + each, 0);
}

/** What has happened to a topic since the sample before. The rates are per second, and NaN if they are unknown. */
export interface Flow {
  readonly sent: number;
  /** To all groups. */
  readonly delivered: number;
  /** By group. */
  readonly lags: ReadonlyMap<string, number>;
}

export interface Sample {
  readonly seconds: number;
  readonly topics: ReadonlyMap<string, Flow>;
}

function flow(before: TopicDescription | undefined, after: TopicDescription, seconds: number): Flow {
  const lags = new Map(after.groups.map((each) => [each.group, waiting(each)]));
  // The offsets of a topic that was created again begin at 0.
  if (before?.createRevision !== after.createRevision) return { sent: NaN, delivered: NaN, lags };
  const ends = (of: TopicDescription): number => sum(of.queues.map((each) => each.nextOffset));
  const progress = after.groups.map(({ group, offsets }) => {
    const earlier = before.groups.find((each) => each.group === group);
    return earlier ? Math.max(0, sum(offsets) - sum(earlier.offsets)) : 0;
  });
  return { sent: (ends(after) - ends(before)) / seconds, delivered: sum(progress) / seconds, lags };
}

/** Returns the flows between two samples of a member's metrics. What a group has taken follows from its lag. */
function pastFlows(before: PastSample, after: PastSample, topics: ReadonlySet<string>): Map<string, Flow> {
  const seconds = (after.atMillis - before.atMillis) / 1_000;
  const received = (after.figures.get(RECEIVED) ?? []).filter(({ labels }) => topics.has(labels['topic'] ?? ''));
  return new Map(received.map(({ labels, value }) => {
    const sent = Math.max(0, value - figure(before.figures, RECEIVED, labels));
    const groups = (after.figures.get(LAGS) ?? []).filter((each) => each.labels['topic'] === labels['topic']);
    const taken = groups.map((each) => Math.max(0, sent + figure(before.figures, LAGS, each.labels) - each.value) || 0);
    const lags = new Map(groups.map((each) => [each.labels['group'] ?? '', each.value]));
    return [labels['topic'] ?? '', { sent: sent / seconds, delivered: sum(taken) / seconds, lags }];
  }));
}

export class Traffic {
  readonly samples: Sample[] = [];
  private latest = new Map<string, TopicDescription>();

  add(topics: readonly TopicDescription[], seconds: number): void {
    const last = this.samples.at(-1)?.seconds ?? seconds - SECONDS_MIN;
    if (seconds - last < SECONDS_MIN) return;
    if (seconds - last > SECONDS_MAX) {
      this.samples.push({ seconds: last + SECONDS_MIN, topics: new Map() });
      this.latest.clear();
    }
    const flows = topics.map((each) => {
      return [each.topic.name, flow(this.latest.get(each.topic.name), each, seconds - last)] as const;
    });
    this.samples.push({ seconds, topics: new Map(flows) });
    this.latest = new Map(topics.map((each) => [each.topic.name, each]));
    const recent = this.samples.findIndex((each) => each.seconds > seconds - 2 * SAMPLES_MAX);
    this.samples.splice(0, Math.max(recent, this.samples.length - SAMPLES_MAX));
  }

  /** Fills the time in which the page was not open from a member's history, for the topics of the last sample. */
  fillPast(history: readonly PastSample[]): void {
    const topics = new Set(this.latest.keys());
    const own = this.samples.filter((each) => each.topics.size > 0);
    const past = history.slice(1)
      .map((after, i) => ({ seconds: after.atMillis / 1_000, topics: pastFlows(history[i] ?? after, after, topics) }))
      .filter(({ seconds }) => !own.some((each) => Math.abs(each.seconds - seconds) < SECONDS_MIN * 2));
    if (past.length === 0) return;
    this.samples.splice(0, Infinity, ...[...own, ...past].sort((a, b) => a.seconds - b.seconds));
  }

  /** Returns a rate in each sample: that of one topic, or of all if `topic` is empty. */
  rates(kind: 'sent' | 'delivered', topic: string): number[] {
    return this.samples.map(({ topics }) => {
      const known = [...topics].filter(([name, of]) => (!topic || name === topic) && !Number.isNaN(of[kind]));
      return known.length === 0 ? NaN : sum(known.map(([, of]) => of[kind]));
    });
  }

  /** Returns the lags in each sample of those subscriptions of the last one that have had the greatest lag. */
  greatestLags(topic: string, limit: number): { topic: string; group: string; values: number[] }[] {
    const all = [...(this.samples.at(-1)?.topics ?? [])]
      .filter(([name]) => !topic || name === topic)
      .flatMap(([name, { lags }]) => [...lags.keys()].map((group) => {
        const values = this.samples.map((each) => each.topics.get(name)?.lags.get(group) ?? NaN);
        return { topic: name, group, values, peak: Math.max(...values.map((each) => each || 0)) };
      }));
    const greatest = all.toSorted((a, b) => b.peak - a.peak).slice(0, limit);
    // In the order of the list, so that a line keeps its colour.
    return all.filter((each) => greatest.includes(each));
  }
}
