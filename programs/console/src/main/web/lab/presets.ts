import type { Action, Move, Script } from '../api/lab';
import type { Text } from '../text';

/** Well-known scenarios of Raft. */
export interface Preset {
  readonly name: Text;
  readonly explanation: Text;
  readonly script: Script;
}

function move(at: number, action: Action, a: number, b = 0): Move {
  return { at, action, a, b };
}

/** Both directions of every link between two groups. */
function between(at: number, action: 'cut' | 'join', left: readonly number[], right: readonly number[]): Move[] {
  return left.flatMap((a) => right.flatMap((b) => [move(at, action, a, b), move(at, action, b, a)]));
}

/** With this seed, member 1 becomes the leader early. */
const SEED = 6;
const MAJORITY = [3, 4, 5];

/** With this seed, four members start an election in the first term, and none gets a majority. */
const SPLIT_SEED = 5;

/**
 * With this seed, the links are cut between the votes and their effects, so that members 5 and 1 become
 * leaders and reach no member, or one.
 */
const FIGURE_8_SEED = 2137;

/**
 * Figure 8 of the Raft paper (Ongaro, Ousterhout 2014), step by step. The cut links determine the winner of
 * each election.
 */
const FIGURE_8: readonly Move[] = [
  move(1_500, 'propose', 1),
  // (a) 1 and 2 have v2, which is not on a majority; 1 crashes.
  ...between(2_300, 'cut', [1, 2], MAJORITY),
  ...between(2_300, 'cut', [3], [4]),
  move(2_400, 'propose', 1),
  move(2_700, 'crash', 1),
  // (b) 5 is elected by 3 and 4, accepts v3, replicates it to no other member, and crashes.
  move(3_456, 'cut', 5, 3),
  move(3_456, 'cut', 5, 4),
  move(3_575, 'propose', 5),
  move(3_975, 'crash', 5),
  // (c) 1 leads again and replicates v2 to 3: it is on a majority. 1 crashes.
  move(4_475, 'start', 1),
  ...between(4_475, 'join', [1, 3], [4]),
  ...between(4_475, 'join', [1], [3]),
  move(7_376, 'cut', 1, 2),
  move(7_376, 'cut', 1, 4),
  move(8_075, 'crash', 1),
  // (d) 5 is elected by 2 and 4, and its v3 replaces v2 everywhere.
  ...between(8_275, 'cut', [3], [1, 4]),
  ...between(8_275, 'join', [2, 5], [4]),
  ...between(8_275, 'join', [2], [5]),
  move(8_375, 'start', 5),
  ...[1, 2, 3, 4, 5].flatMap((a) => between(12_575, 'join', [a], [1, 2, 3, 4, 5].filter((b) => b > a))),
  move(12_575, 'start', 1),
];

function of(moves: readonly Move[], seed = SEED, voters = 5): Script {
  return { seed, voters, moves: [...moves].sort((a, b) => a.at - b.at) };
}

export const PRESETS: readonly Preset[] = [
  { name: 'preset.election', explanation: 'preset.electionText', script: of([]) },
  { name: 'preset.split', explanation: 'preset.splitText', script: of([], SPLIT_SEED) },
  {
    name: 'preset.fall',
    explanation: 'preset.fallText',
    script: of([
      move(1_000, 'propose', 1), move(2_000, 'crash', 1), move(4_000, 'propose', 2), move(6_000, 'start', 1),
    ]),
  },
  {
    name: 'preset.stale',
    explanation: 'preset.staleText',
    script: of([
      move(1_000, 'propose', 1),
      ...between(2_000, 'cut', [1, 2], MAJORITY),
      move(2_100, 'propose', 1),
      move(4_000, 'propose', 5),
      ...between(6_000, 'join', [1, 2], MAJORITY),
    ]),
  },
  {
    name: 'preset.oneWay',
    explanation: 'preset.oneWayText',
    script: of([...[2, 3, 4, 5].map((b) => move(1_500, 'cut', 1, b)), move(1_800, 'propose', 1)]),
  },
  {
    name: 'preset.slow',
    explanation: 'preset.slowText',
    script: of([
      ...[1, 2, 3, 5].flatMap((a) => [move(800, 'slow', a, 4), move(800, 'slow', 4, a)]),
      ...[1_200, 1_500, 1_800, 2_100].map((at) => move(at, 'propose', 1)),
    ]),
  },
  { name: 'preset.figure8', explanation: 'preset.figure8Text', script: of(FIGURE_8, FIGURE_8_SEED) },
  { name: 'preset.members', explanation: 'preset.membersText', script: of([move(1_000, 'members', 5)], 1, 3) },
];
