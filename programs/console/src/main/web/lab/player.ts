import { signal } from '../signals';
import { isLoginNeeded } from '../api/gateway';
import {
  MEMBERS, MILLIS_MAX, type Message, type Move, type Note, type Progress, type Script, type State,
} from '../api/lab';
import { LabSocket } from '../api/labSocket';

/**
 * Plays a simulation as far as the server has reported it. The simulated cluster at the member is slightly
 * loadUntil of the displayed time, so that a new action can be applied there without a restart.
 */

/**
 * When a script is opened, the simulation is loaded up to this time after its last action, and at least up
 * to FIRST_MILLIS.
 */
const AFTER_MILLIS = 4_000;
const FIRST_MILLIS = 8_000;

/** How far a step searches for the next change. */
const STEP_MILLIS = 10_000;

/** Real time that is loaded in advance during playback, besides the response time. */
const LEAD_MILLIS = 100;
const LEAD_MILLIS_MAX = 2_000;

export const script = signal<Script>({ seed: 1, voters: MEMBERS, moves: [] });
export const now = signal(0);
export const isPlaying = signal(false);

/** Virtual milliseconds per real millisecond. */
export const speed = signal(0.25);

/** Why no more data arrives, and whether the connection is retried automatically; null without a problem. */
export const failure = signal<{ readonly why: string; readonly isRetried: boolean } | null>(null);

const states = signal<readonly State[]>([]);
const messages = signal<readonly Message[]>([]);
export const notes = signal<readonly Note[]>([]);

/** The last virtual millisecond that has been reported. */
export const known = signal(-1);

let socket: LabSocket<Progress> | null = null;

/** Number of the current timeline. It grows with each restart, so that late responses can be ignored. */
let timeline = 0;

/** Whether the member has a simulation of this timeline. It stands at `known` after the last response. */
let hasSimulation = false;
let isLoading = false;

/** The last request: its end, when it was sent, and the average response time. */
let requestedUntil = -1;
let requestedAt = 0;
let responseMillis = 0;

/** Moves to send with the next request. */
let pendingMoves: Omit<Move, 'at'>[] = [];

/** The time up to which to load, whatever time is displayed. */
let loadUntil = 0;

/** Whether the displayed time stays at the end of the simulation. */
let isFollowing = false;
let isStepping = false;

function lead(): number {
  return Math.max(2, speed.value * Math.min(LEAD_MILLIS_MAX, LEAD_MILLIS + 2 * responseMillis));
}

/** Whether `at` is at most slightly after the displayed time. */
function isNear(at: number): boolean {
  return at - now.value <= 2 * lead();
}

function targetMillis(): number {
  const isRunningOut = isPlaying.value && known.value - now.value < lead() / 2;
  const until = Math.max(loadUntil, Math.ceil(isRunningOut ? now.value + lead() : now.value));
  return Math.min(MILLIS_MAX, until);
}

/** Requests the missing part of the simulation, if there is one. */
function requestMore(): void {
  const isWanted = pendingMoves.length > 0 || isStepping || targetMillis() > known.value;
  if (!socket || (failure.value && !failure.value.isRetried)) return;
  if (!socket.isOpen) {
    if (isWanted) socket.open();
    return;
  }
  if (isLoading || (hasSimulation && !isWanted)) return;
  const from = known.value + 1;
  const moves = pendingMoves.map((each) => ({ ...each, at: from }));
  if (moves.length > 0) script.value = { ...script.value, moves: [...script.value.moves, ...moves] };
  const until = Math.max(targetMillis(), moves.length > 0 ? from : known.value);
  pendingMoves = [];
  isLoading = true;
  requestedAt = performance.now();
  if (hasSimulation) {
    requestedUntil = isStepping ? Math.min(MILLIS_MAX, from + STEP_MILLIS) : until;
    socket.send({ kind: 'continue', timeline, moves, until: requestedUntil, toChange: isStepping });
  } else {
    requestedUntil = until;
    socket.send({ kind: 'start', timeline, ...script.value, from, until });
  }
}

function received(progress: Progress): void {
  if (progress.timeline !== timeline) return;
  if (progress.states.length > 0) states.value = [...states.value, ...progress.states];
  if (progress.messages.length > 0) messages.value = [...messages.value, ...progress.messages];
  if (progress.notes.length > 0) notes.value = [...notes.value, ...progress.notes];
  known.value = progress.until;
  failure.value = null;
  if (progress.isLast) {
    // The first response is slower, because it includes all earlier events.
    if (hasSimulation) responseMillis += (performance.now() - requestedAt - responseMillis) / 4;
    hasSimulation = true;
    isLoading = false;
  }
  if (isStepping) {
    stepped(progress.isLast);
  } else if (isFollowing && !isPlaying.value) {
    now.value = known.value;
  }
  requestMore();
}

/** Handles a response while searching for the next change. */
function stepped(isLast: boolean): void {
  const next = states.value.find((state) => state.at > now.value);
  if (next) {
    now.value = next.at;
  } else if (isLast && known.value >= Math.min(MILLIS_MAX, now.value + STEP_MILLIS)) {
    now.value = known.value;
  } else {
    return;
  }
  isStepping = false;
  isFollowing = now.value >= known.value;
}

/** Discards everything from `at` on. */
function forgetFrom(at: number): void {
  timeline++;
  isLoading = false;
  hasSimulation = false;
  isStepping = false;
  pendingMoves = [];
  states.value = states.value.filter((state) => state.at < at);
  messages.value = messages.value.filter((each) => each.sent < at);
  notes.value = notes.value.filter((note) => note.at < at);
  known.value = Math.min(known.value, at - 1);
  if (!failure.value?.isRetried) failure.value = null;
  requestMore();
}

export function start(fresh: Script, isRunning: boolean): void {
  script.value = fresh;
  now.value = 0;
  isPlaying.value = isRunning;
  isFollowing = false;
  loadUntil = Math.min(MILLIS_MAX, Math.max(FIRST_MILLIS, (fresh.moves.at(-1)?.at ?? 0) + AFTER_MILLIS));
  forgetFrom(0);
}

/**
 * Applies actions at the displayed time, and discards everything after it. At the end of the simulation it
 * simply continues, and during playback the actions take effect just after the part that is already loaded.
 * At any earlier time the simulation is restarted from its beginning.
 */
export function apply(moves: readonly Omit<Move, 'at'>[]): void {
  if (known.value < 0 || now.value >= MILLIS_MAX) return;
  const end = isLoading ? Math.max(requestedUntil, known.value) : known.value;
  const isAtEnd = isPlaying.value ? isNear(end) : end <= Math.ceil(now.value);
  loadUntil = 0;
  isFollowing = true;
  if (isAtEnd && end < MILLIS_MAX && script.value.moves.every((move) => move.at <= end)) {
    pendingMoves.push(...moves);
    requestMore();
    return;
  }
  const at = Math.ceil(now.value);
  const kept = script.value.moves.filter((move) => move.at <= at);
  script.value = { ...script.value, moves: [...kept, ...[...pendingMoves, ...moves].map((move) => ({ ...move, at }))] };
  forgetFrom(at);
}

/** Returns the last known state of each member at a time. */
export function statesAt(at: number): (State | undefined)[] {
  const found: (State | undefined)[] = Array.from({ length: MEMBERS + 1 }, () => undefined);
  for (const state of states.value) {
    if (state.at > at) break;
    found[state.member] = state;
  }
  return found;
}

export function inFlight(at: number): Message[] {
  return messages.value.filter((each) => {
    const end = each.isLost ? (each.sent + each.arrives) / 2 : each.arrives;
    return each.sent <= at && end > at;
  });
}

/** Starts or pauses the playback. A pause includes the part that was loaded in advance. */
export function toggle(): void {
  isPlaying.value = !isPlaying.value;
  isStepping = false;
  isFollowing = isNear(known.value);
  if (!isPlaying.value && isFollowing) now.value = Math.max(now.value, known.value);
}

export function seek(at: number): void {
  isPlaying.value = false;
  isStepping = false;
  isFollowing = false;
  now.value = at;
}

/** Goes to the next or previous change. */
export function jump(direction: 1 | -1): void {
  const moments = states.value.map((state) => state.at);
  const next =
    direction > 0
      ? moments.find((at) => at > now.value)
      : moments.reverse().find((at) => at < now.value);
  if (next !== undefined) {
    seek(next);
    isFollowing = next >= known.value;
  } else if (direction > 0 && known.value >= 0 && known.value < MILLIS_MAX) {
    isPlaying.value = false;
    isStepping = true;
    requestMore();
  }
}

/** Returns the links that are cut or slow at a time, as `from>to`. */
export function links(at: number): { cut: Set<string>; slow: Set<string> } {
  const [cut, slow] = [new Set<string>(), new Set<string>()];
  for (const move of script.value.moves) {
    if (move.at > at) break;
    const link = `${move.a}>${move.b}`;
    if (move.action === 'cut') cut.add(link);
    if (move.action === 'join') cut.delete(link);
    if (move.action === 'slow') slow.add(link);
    if (move.action === 'fast') slow.delete(link);
  }
  return { cut, slow };
}

function connect(): LabSocket<Progress> {
  return new LabSocket({
    received,
    opened() {
      hasSimulation = false;
      isLoading = false;
      requestMore();
    },
    disconnected(why) {
      failure.value = { why, isRetried: true };
    },
    refused(why) {
      failure.value = { why, isRetried: false };
    },
  });
}

/** Starts the player while the page is open; returns the function that stops it. */
export function run(): () => void {
  const opened = connect();
  socket = opened;
  const afterLogin = isLoginNeeded.subscribe((isNeeded) => {
    if (!isNeeded && failure.value && !failure.value.isRetried) failure.value = null;
  });
  let frame = 0;
  let last = performance.now();
  const tick = (real: number): void => {
    const passed = Math.min(100, real - last);
    last = real;
    if (isPlaying.value) {
      now.value = Math.min(Math.max(now.value, known.value), now.value + passed * speed.value);
      if (now.value >= MILLIS_MAX) isPlaying.value = false;
    }
    requestMore();
    frame = requestAnimationFrame(tick);
  };
  frame = requestAnimationFrame(tick);
  return () => {
    cancelAnimationFrame(frame);
    afterLogin();
    opened.close();
    socket = null;
    failure.value = null;
  };
}
