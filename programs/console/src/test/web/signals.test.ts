import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batch, computed, effect, signal } from '../../main/web/signals';

test('an effect runs after each change until it is stopped', () => {
  const count = signal(1);
  const seen: number[] = [];
  const stop = effect(() => seen.push(count.value));
  count.value = 2;
  count.value = 2;
  batch(() => {
    count.value = 3;
    stop();
  });
  assert.deepEqual(seen, [1, 2]);
});

test('an effect depends only on the signals that its last run has read', () => {
  const [isFirst, first, second, peeked] = [signal(true), signal('a'), signal('b'), signal('')];
  const seen: string[] = [];
  effect(() => seen.push((isFirst.value ? first : second).value + peeked.peek()));
  second.value = 'c';
  isFirst.value = false;
  first.value = 'd';
  peeked.value = 'e';
  assert.deepEqual(seen, ['a', 'c']);
});

test('an effect never sees half of a change', () => {
  const [width, height] = [signal(1), signal(1)];
  const area = computed(() => width.value * height.value);
  const seen: string[] = [];
  effect(() => seen.push(`${width.value} ${area.value}`));
  width.value = 2;
  batch(() => {
    width.value = 3;
    assert.equal(area.value, 3);
    height.value = 4;
  });
  assert.deepEqual(seen, ['1 1', '2 2', '3 12']);
});

test('a computed signal is evaluated only when it is read after a change', () => {
  const count = signal(1);
  let evaluations = 0;
  const double = computed(() => (evaluations++, count.value * 2));
  const text = computed(() => `${double.value}`);
  assert.deepEqual([text.value, text.value, evaluations], ['2', '2', 1]);
  count.value = 2;
  count.value = 3;
  assert.deepEqual([text.value, evaluations], ['6', 2]);
});

test('a listener does not subscribe to the signals that it reads', () => {
  const [watched, other] = [signal(1), signal(10)];
  const seen: number[] = [];
  watched.subscribe((value) => seen.push(value + other.value));
  other.value = 20;
  watched.value = 2;
  assert.deepEqual(seen, [11, 22]);
});

test('effects keep running after one has failed', () => {
  const count = signal(0);
  const seen: number[] = [];
  effect(() => assert.notEqual(count.value, 1));
  effect(() => seen.push(count.value));
  assert.throws(() => (count.value = 1));
  count.value = 2;
  assert.equal(seen.at(-1), 2);
});
