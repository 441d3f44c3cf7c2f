import assert from 'node:assert/strict';
import { test } from 'node:test';
import { disturbancesOf, phrasesOf } from '../../main/web/lab/compare/narration';

test('the times of a text are found in both languages', () => {
  const times = (text: string) => phrasesOf(text).flatMap((each) => each.at ?? []);
  assert.deepEqual(times('Node 3 stays away between 4 s and 10.5 s.'), [4_000, 10_500]);
  assert.deepEqual(times('2.6 秒时发给节点 5 的消息，每隔 200 毫秒'), [2_600]);
  assert.equal(phrasesOf('at 2 s, and later').map((each) => each.text).join(''), 'at 2 s, and later');
});

test('faults are summed up by time and kind, without those of nodes that a model lacks', () => {
  const cut = (a: number, b: number) => ({ at: 5, action: 'cut', a, b }) as const;
  const moves = [
    cut(1, 2), cut(2, 1), cut(1, 3), cut(1, 6),
    { at: 5, action: 'jump', a: 3, b: 0 }, { at: 6, action: 'write', a: 3, b: 0 },
  ] as const;
  assert.deepEqual(disturbancesOf(moves, [1, 2, 3], String), [
    { at: 5, action: 'cut', targets: ['1–2', '1→3'] },
    { at: 5, action: 'jump', targets: ['3'] },
  ]);
});
