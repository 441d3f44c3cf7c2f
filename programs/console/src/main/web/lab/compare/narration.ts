import type { StageMove } from '../../api/models';

/** A part of a text, with the virtual milliseconds that it names, if it does. */
export interface Phrase {
  readonly text: string;
  readonly at?: number;
}

/** Splits a text at its times, such as `2.6 s` and `2.6 秒`. Durations are written in words. */
export function phrasesOf(text: string): Phrase[] {
  return text
    .split(/(\d+(?:\.\d+)? (?:s\b|秒))/)
    .map((each, i) => (i % 2 === 0 ? { text: each } : { text: each, at: Math.round(parseFloat(each) * 1_000) }));
}

/** The faults or repairs of one kind at one time. */
export interface Disturbance {
  readonly at: number;
  readonly action: Exclude<StageMove['action'], 'write' | 'read'>;
  /** Nodes, and links as `1–2`, or as `1→2` for one direction. */
  readonly targets: string[];
}

/** Sums up the faults and repairs that concern some nodes. The models report the requests themselves. */
export function disturbancesOf(
  moves: readonly StageMove[],
  nodes: readonly number[],
  name: (node: number) => string,
): Disturbance[] {
  const all: Disturbance[] = [];
  for (const { at, action, a, b } of moves) {
    if (action === 'write' || action === 'read' || !nodes.includes(a) || (b !== 0 && !nodes.includes(b))) continue;
    if (all.at(-1)?.at !== at || all.at(-1)?.action !== action) all.push({ at, action, targets: [] });
    const targets = all.at(-1)?.targets ?? [];
    const back = targets.indexOf(`${name(b)}→${name(a)}`);
    if (back >= 0) {
      targets[back] = `${name(b)}–${name(a)}`;
    } else {
      targets.push(b === 0 ? name(a) : `${name(a)}→${name(b)}`);
    }
  }
  return all;
}
