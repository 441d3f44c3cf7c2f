import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Traffic } from '../../main/web/api/traffic';
import { around, ceiling, spanOf } from '../../main/web/overview/figures';

const NOW = 1_000_000;

/** Two requests in each of the last 200 seconds, and one error so many seconds ago. */
function traffic(errorAge: number): Traffic {
  const ages = Array.from({ length: 300 }, (_, i) => 299 - i);
  const protocol = {
    name: 'etcd', members: [], connections: 0, requestsPerSecond: 2, requests: 400, errors: 1,
    recentRequests: ages.map((age) => (age < 200 ? 2 : 0)),
    recentErrors: ages.map((age) => (age === errorAge ? 1 : 0)),
  };
  return { now: NOW, protocols: [protocol], leaderChanges: [], silent: [] };
}

function change(age: number) {
  return { atMillis: NOW - age * 1_000, term: 2, from: 'a', to: 'b' };
}

test('a change of the leader is judged by the errors around it', () => {
  assert.deepEqual(around(traffic(105), change(100)), { requests: 80, errors: 1 });
  assert.deepEqual(around(traffic(75), change(100)), { requests: 80, errors: 1 });
  assert.deepEqual(around(traffic(120), change(100)), { requests: 80, errors: 0 });
  assert.deepEqual(around(traffic(0), change(5)), { requests: 30, errors: 1 });
});

test('nothing is said about a change whose counts are forgotten', () => {
  assert.equal(around(traffic(0), change(295)), null);
});

test('charts begin with the first request, and end at a round number', () => {
  assert.equal(spanOf(traffic(0)), 200);
  assert.deepEqual([0, 2.5, 27, 81, 100].map(ceiling), [2, 4, 30, 100, 200]);
});
