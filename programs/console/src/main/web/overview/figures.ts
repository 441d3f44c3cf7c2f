import type { LeaderChange, Traffic } from '../api/traffic';

/** What the first page computes from the counts of each second. */

const SPAN_SECONDS_MIN = 60;
const SMOOTHED_SECONDS = 3;

/** A leader fails some seconds before its successor is known, and requests time out some seconds later. */
export const BEFORE_CHANGE_SECONDS = 10;
export const AFTER_CHANGE_SECONDS = 30;

export function sum(values: readonly number[]): number {
  return values.reduce((total, each) => total + each, 0);
}

/** Returns how many of the last seconds the charts show: those since the first request. */
export function spanOf(traffic: Traffic): number {
  const used = traffic.protocols.map(({ recentRequests }) => {
    const first = recentRequests.findIndex((each) => each > 0);
    return first < 0 ? 0 : recentRequests.length - first;
  });
  return Math.max(SPAN_SECONDS_MIN, ...used);
}

/** Returns the last seconds, each as the mean of a few. */
export function smoothed(values: readonly number[], span: number): number[] {
  return values
    .map((_, i) => {
      const some = values.slice(Math.max(0, i + 1 - SMOOTHED_SECONDS), i + 1);
      return sum(some) / some.length;
    })
    .slice(-span);
}

export function secondsSince(traffic: Traffic, change: LeaderChange): number {
  return Math.max(0, Math.round((traffic.now - change.atMillis) / 1_000));
}

/** Returns the counts of the time around a change of the leader; null once they are forgotten. */
export function around(traffic: Traffic, change: LeaderChange): { requests: number; errors: number } | null {
  const at = (traffic.protocols[0]?.recentRequests.length ?? 0) - secondsSince(traffic, change);
  if (at < BEFORE_CHANGE_SECONDS) return null;
  const within = (values: readonly number[]): number =>
    sum(values.slice(at - BEFORE_CHANGE_SECONDS, at + AFTER_CHANGE_SECONDS));
  return {
    requests: sum(traffic.protocols.map((each) => within(each.recentRequests))),
    errors: sum(traffic.protocols.map((each) => within(each.recentErrors))),
  };
}

/** Returns a round number for the top of an axis, whose half is round too. */
export function ceiling(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
  return unit * ([2, 3, 4, 6, 8].find((each) => each * unit >= value && each * unit !== 3) ?? 10);
}
