import assert from 'node:assert/strict';
import { afterEach, beforeEach, mock, test } from 'node:test';
import { effect } from '../../main/web/signals';
import { MEMBERS, type StartRequest, type ContinueRequest, type State, type Progress } from '../../main/web/api/lab';
import {
  apply, start, failure, isPlaying, jump, known, now, run, seek, script, statesAt, toggle,
} from '../../main/web/lab/player';

/** The server's end of a connection. */
class FakeSocket {
  static all: FakeSocket[] = [];
  readyState = 0;
  onopen: (() => void) | null = null;
  onmessage: ((event: { data: string }) => void) | null = null;
  onclose: ((event: { code: number; reason: string }) => void) | null = null;
  readonly sent: (StartRequest | ContinueRequest)[] = [];

  constructor(readonly address: string) {
    FakeSocket.all.push(this);
  }

  send(text: string): void {
    this.sent.push(JSON.parse(text) as StartRequest | ContinueRequest);
  }

  close(): void {
    this.readyState = 3;
  }

  open(): void {
    this.readyState = 1;
    this.onopen?.();
  }

  tell(told: Partial<Progress> & { timeline: number; until: number }): void {
    const whole = { isLast: true, states: [], messages: [], notes: [], ...told };
    this.onmessage?.({ data: JSON.stringify(whole) });
  }

  lose(code: number, reason = ''): void {
    this.readyState = 3;
    this.onclose?.({ code, reason });
  }

  get last(): StartRequest | ContinueRequest {
    const last = this.sent.at(-1);
    assert.ok(last);
    return last;
  }
}

function socket(): FakeSocket {
  const last = FakeSocket.all.at(-1);
  assert.ok(last);
  return last;
}

function state(at: number, member: number, term: number): State {
  return { at, member, isUp: true, role: 'follower', term, vote: 0, leader: 0, commit: 0, isVoter: true, log: [] };
}

let stop: () => void = () => undefined;
let frame: (real: number) => void = () => undefined;

beforeEach(() => {
  FakeSocket.all = [];
  mock.timers.enable({ apis: ['setTimeout'] });
  Object.assign(globalThis, {
    WebSocket: FakeSocket,
    location: { protocol: 'https:', host: 'member:2379' },
    requestAnimationFrame: (next: (real: number) => void) => ((frame = next), 1),
    cancelAnimationFrame: () => undefined,
  });
  stop = run();
});

afterEach(() => {
  stop();
  mock.timers.reset();
});

const QUIET = { seed: 1, voters: MEMBERS, moves: [] };

/** A simulation that is paused at its end, at this time. */
function standingAt(until: number): FakeSocket {
  start(QUIET, false);
  socket().open();
  socket().tell({ timeline: socket().last.timeline, until: 8_000 });
  seek(8_000);
  while (known.value < until) {
    jump(1);
    const there = Math.min(until, known.value + 10_000);
    socket().tell({ timeline: socket().last.timeline, until: there, states: [state(there, 1, there)] });
  }
  assert.equal(now.value, until);
  return socket();
}

test('A simulation starts over a connection to the page\'s own host, up to the end of its moves.', () => {
  start({ ...QUIET, moves: [{ at: 9_000, action: 'crash', a: 1, b: 0 }] }, false);
  assert.equal(socket().address, 'wss://member:2379/ui/lab');
  socket().open();
  const said = socket().last as StartRequest;
  assert.equal(said.kind, 'start');
  assert.deepEqual([said.from, said.until, said.moves.length], [0, 13_000, 1]);
});

test('A response about an earlier timeline is ignored.', () => {
  start(QUIET, false);
  socket().open();
  const left = socket().last.timeline;
  start({ ...QUIET, seed: 2 }, false);
  socket().tell({ timeline: left, until: 8_000, states: [state(1, 1, 77)] });
  assert.equal(known.value, -1);
  socket().tell({ timeline: socket().last.timeline, until: 8_000, states: [state(1, 1, 5)] });
  assert.equal(statesAt(100)[1]?.term, 5);
});

test('A step at the end continues the simulation until something changes.', () => {
  const there = standingAt(60_000);
  jump(1);
  const said = there.last as ContinueRequest;
  assert.deepEqual([said.kind, said.toChange, said.moves], ['continue', true, []]);
  there.tell({ timeline: said.timeline, until: 60_031, states: [state(60_031, 2, 9)] });
  assert.equal(now.value, 60_031);
  const asked = there.sent.length;
  frame(0);
  assert.equal(there.sent.length, asked);
});

test('An action at the end takes effect in the next millisecond, without a restart.', () => {
  const there = standingAt(60_000);
  apply([{ action: 'crash', a: 1, b: 0 }]);
  const said = there.last as ContinueRequest;
  assert.deepEqual([said.kind, said.until], ['continue', 60_001]);
  assert.deepEqual(said.moves, [{ at: 60_001, action: 'crash', a: 1, b: 0 }]);
  assert.deepEqual(script.value.moves, said.moves);
  there.tell({ timeline: said.timeline, until: 60_001 });
  assert.equal(now.value, 60_001);
});

test('An action in the past restarts the simulation, reported from there.', () => {
  const there = standingAt(60_000);
  const before = there.last.timeline;
  seek(30_000);
  apply([{ action: 'crash', a: 1, b: 0 }]);
  const said = there.last as StartRequest;
  assert.deepEqual([said.kind, said.from, said.until], ['start', 30_000, 30_000]);
  assert.notEqual(said.timeline, before);
  assert.deepEqual(said.moves, [{ at: 30_000, action: 'crash', a: 1, b: 0 }]);
});

test('A state that arrives for the displayed time is shown during a pause.', () => {
  const there = standingAt(60_000);
  let term: number | undefined;
  const unseen = effect(() => {
    term = statesAt(now.value)[1]?.term;
  });
  seek(30_000);
  apply([{ action: 'crash', a: 1, b: 0 }]);
  there.tell({ timeline: there.last.timeline, until: 30_000, states: [state(30_000, 1, 42)] });
  unseen();
  assert.equal(term, 42);
});

test('During playback an action waits for the pending response.', () => {
  const there = standingAt(60_000);
  toggle();
  frame(performance.now());
  assert.equal(isPlaying.value, true);
  const ahead = there.last as ContinueRequest;
  assert.ok(ahead.until > 60_000 && ahead.until < 60_100);
  apply([{ action: 'propose', a: 1, b: 0 }]);
  assert.equal(there.last, ahead);
  there.tell({ timeline: ahead.timeline, until: ahead.until });
  assert.deepEqual((there.last as ContinueRequest).moves, [{ at: ahead.until + 1, action: 'propose', a: 1, b: 0 }]);
});

test('A broken connection is opened again with growing delays, and the simulation continues.', () => {
  const there = standingAt(60_000);
  there.lose(1006);
  assert.equal(failure.value?.isRetried, true);
  for (const millis of [250, 500, 1_000, 2_000, 4_000, 8_000, 8_000]) {
    const tried = FakeSocket.all.length;
    mock.timers.tick(millis - 1);
    assert.equal(FakeSocket.all.length, tried);
    mock.timers.tick(1);
    assert.equal(FakeSocket.all.length, tried + 1);
    socket().lose(1006);
  }
  mock.timers.tick(8_000);
  socket().open();
  const said = socket().last as StartRequest;
  assert.deepEqual([said.kind, said.from, said.until], ['start', 60_001, 60_000]);
  socket().tell({ timeline: said.timeline, until: 60_000 });
  assert.equal(failure.value, null);
  assert.equal(now.value, 60_000);
});

test('A member without a response is considered disconnected.', () => {
  const there = standingAt(60_000);
  jump(1);
  mock.timers.tick(15_000);
  assert.equal(there.readyState, 3);
  assert.equal(failure.value?.isRetried, true);
});

test('A connection that was closed while idle is opened again with the next request.', () => {
  const there = standingAt(60_000);
  there.lose(4408, 'no request for 300 s');
  assert.equal(failure.value, null);
  mock.timers.tick(60_000);
  assert.equal(FakeSocket.all.length, 1);
  jump(1);
  assert.equal(FakeSocket.all.length, 2);
  socket().open();
  socket().tell({ timeline: socket().last.timeline, until: 60_000 });
  assert.equal((socket().last as ContinueRequest).toChange, true);
});

test('A refusal is shown, and not retried before the next request.', () => {
  const there = standingAt(60_000);
  there.lose(4400, 'the number of moves is out of bounds');
  assert.deepEqual(failure.value, { why: 'the number of moves is out of bounds', isRetried: false });
  mock.timers.tick(60_000);
  frame(0);
  assert.equal(FakeSocket.all.length, 1);
  start(QUIET, false);
  assert.equal(FakeSocket.all.length, 2);
  assert.equal(failure.value, null);
});
