import assert from 'node:assert/strict';
import { test } from 'node:test';
import { figure, least, parse, quantile } from '../../main/web/api/metrics';

const PAGE = `# HELP calls Calls.
calls_total{kind="read",note="a \\"b\\", c"} 3
calls_total{kind="write"} 4
plain 1.5e3
t_bucket{le="0.1"} 10
t_bucket{le="0.2"} 30
t_bucket{le="+Inf"} 40
`;

test('metrics are parsed with their labels', () => {
  const page = parse(PAGE);
  assert.equal(figure(page, 'calls_total'), 7);
  assert.equal(figure(page, 'calls_total', { kind: 'read' }), 3);
  assert.equal(figure(page, 'calls_total', { note: 'a \\"b\\", c' }), 3);
  assert.equal(figure(page, 'plain'), 1_500);
  assert.ok(Number.isNaN(figure(page, 'absent')));
});

test('a quantile covers the values between two samples', () => {
  const before = parse('t_bucket{le="0.1"} 10\nt_bucket{le="0.2"} 10\nt_bucket{le="+Inf"} 10');
  const after = parse(PAGE);
  assert.equal(quantile(before, after, 't', 0.5).toFixed(3), '0.175');
  assert.equal(quantile(before, after, 't', 0.99), 0.2);
  assert.ok(Number.isNaN(quantile(after, after, 't', 0.5)));
});

test('samples that are no counts are never added up', () => {
  const page = parse('end_seconds{side="client"} 1900000000\nend_seconds{side="peer"} 1800000000');
  assert.ok(Number.isNaN(figure(page, 'end_seconds')));
  assert.equal(least(page, 'end_seconds'), 1_800_000_000);
});
