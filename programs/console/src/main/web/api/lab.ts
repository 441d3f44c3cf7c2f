/** Types of the lab: a simulated Raft cluster that runs on the server. */

export const MEMBERS = 5;
export const MILLIS_MAX = 120_000;

export type Action = 'crash' | 'start' | 'cut' | 'join' | 'slow' | 'fast' | 'propose' | 'transfer' | 'members';

export interface Move {
  /** Virtual milliseconds. */
  readonly at: number;
  readonly action: Action;
  /** A member, from 1; for `members` the number of voters. */
  readonly a: number;
  /** The other end of a link; otherwise 0. */
  readonly b: number;
}

export interface Script {
  readonly seed: number;
  readonly voters: number;
  readonly moves: readonly Move[];
}

export interface State {
  readonly at: number;
  readonly member: number;
  readonly isUp: boolean;
  readonly role?: 'leader' | 'follower' | 'candidate' | 'pre_candidate';
  readonly term: number;
  readonly vote?: number;
  readonly leader?: number;
  readonly commit?: number;
  readonly isVoter?: boolean;
  /** The entries as `term:value`. */
  readonly log: readonly string[];
}

export interface Message {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly term: number;
  readonly sent: number;
  readonly arrives: number;
  readonly isLost: boolean;
}

export interface Note {
  readonly at: number;
  readonly member: number;
  readonly text: string;
}

/** The events of a simulation since the previous report. */
export interface Progress {
  /** From the request. */
  readonly timeline: number;
  /** The last reported virtual millisecond. */
  readonly until: number;
  /** Whether the request is complete. */
  readonly isLast: boolean;
  readonly states: readonly State[];
  readonly messages: readonly Message[];
  readonly notes: readonly Note[];
}

/** Starts a new simulation. Events before `from` are simulated but not reported. */
export interface StartRequest extends Script {
  readonly kind: 'start';
  readonly timeline: number;
  readonly from: number;
  readonly until: number;
}

/** Continues the simulation to `until` or, with `toChange`, until a member changes. */
export interface ContinueRequest {
  readonly kind: 'continue';
  readonly timeline: number;
  readonly moves: readonly Move[];
  readonly until: number;
  readonly toChange: boolean;
}

const ACTIONS: readonly Action[] = ['crash', 'start', 'cut', 'join', 'slow', 'fast', 'propose', 'transfer', 'members'];

/** Encodes a script for the address of the page. */
export function encodeScript(script: Script): string {
  const moves = script.moves.map((move) => [move.at, ACTIONS.indexOf(move.action), move.a, move.b].join('.'));
  return [script.seed, script.voters, ...moves].join('_');
}

/** Returns null if the text is invalid. */
export function decodeScript(word: string): Script | null {
  if (!/^\d{1,9}_[1-5](_\d{1,6}\.[0-8]\.[1-5]\.[0-5])*$/.test(word)) return null;
  const [seed, voters, ...rest] = word.split('_');
  const moves = rest.map((text) => {
    const [at = 0, action = 0, a = 1, b = 0] = text.split('.').map(Number);
    return { at, action: ACTIONS[action] ?? 'propose', a, b };
  });
  return { seed: Number(seed), voters: Number(voters), moves };
}
