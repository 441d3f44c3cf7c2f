import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Finding, Traffic } from '../../main/web/api/traffic';
import { around, ceiling, spanOf } from '../../main/web/overview/figures';
import { problemsOf } from '../../main/web/overview/problems';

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

function finding(check: string, subject: string, grade: Finding['grade'] = 'WARNING'): Finding {
  return { grade, check, subject, text: '', advice: '', chineseText: '', chineseAdvice: '' };
}

test('the problems of the own team come first, then errors, then those of other applications', () => {
  const findings = [
    finding('backup', 'cluster'), finding('instances', 'bank-pay'), finding('disk', 'm1', 'FAILED'),
    finding('instances', 'shop-cart'), finding('leader', 'cluster', 'OK'), finding('transactions', 'cluster'),
  ];
  const order = (team: string, isMember: boolean): string[] =>
    problemsOf(findings, team, isMember).map((each) => each.findings.map(({ subject }) => subject).join('+'));
  assert.deepEqual(order('shop', false), ['shop-cart', 'm1', 'bank-pay', 'cluster', 'cluster']);
  assert.deepEqual(order('shop', true), ['bank-pay+shop-cart', 'cluster', 'm1', 'cluster']);
  assert.deepEqual(order('', false), ['m1', 'bank-pay+shop-cart', 'cluster', 'cluster']);
});
