import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readPastChange, type PastChange } from '#api';
import { keyText, utf8 } from '../../main/web/api/bytes';
import { foldRoutine } from '../../main/web/changes/folding';

function changes(count: number, name: (i: number) => string, kind = 'key', user = 'app'): PastChange[] {
  return Array.from({ length: count }, (_, i) => ({ ...readPastChange({ kind, user }), name: utf8(name(i)) }));
}

test('routine writes are folded by name and by folder, and hide no change beside them', () => {
  const { single, routines } = foldRoutine([
    ...changes(50, () => 'shop/heartbeat'),
    ...changes(1, () => 'shop/heartbeat', 'key', 'ann'),
    ...changes(1, () => 'shop/database'),
    ...changes(30, (i) => `shop/orders/${i}`),
  ]);
  const left = single.map((each) => `${keyText(each.name)} ${each.user}`);
  assert.deepEqual(left, ['shop/heartbeat ann', 'shop/database app']);
  assert.deepEqual(
    routines.map((each) => [each.name, each.isFolder, each.changes.length]),
    [['shop/heartbeat', false, 50], ['shop/orders/', true, 30]],
  );
});

test('releases, and names that only share the top of the tree, are never routine', () => {
  assert.equal(foldRoutine([...changes(20, () => 'a/b', 'config'), ...changes(20, (i) => `/${i}`)]).single.length, 40);
});
