import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readTopicDescription } from '#api';
import { parseHistory } from '../../main/web/api/metrics';
import { Traffic } from '../../main/web/topics/traffic';

/** A topic with `sent` messages, and groups that have taken so many of them. */
function topic(name: string, sent: number, taken: Record<string, number> = {}, created = 1) {
  return readTopicDescription({
    topic: { name },
    create_revision: created,
    queues: [{ next_offset: sent }],
    groups: Object.entries(taken).map(([group, offset]) => ({ group, offsets: [offset], waiting: sent - offset })),
  });
}

test('rates are those of one topic or of all, and a group that goes back delivers nothing', () => {
  const traffic = new Traffic();
  traffic.add([topic('a', 100, { g: 90 }), topic('b', 0)], 10);
  traffic.add([topic('a', 120, { g: 96 }), topic('b', 4)], 12);
  traffic.add([topic('a', 120, { g: 0 }), topic('b', 4)], 14);
  assert.deepEqual(traffic.rates('sent', 'a'), [NaN, 10, 0]);
  assert.deepEqual(traffic.rates('sent', ''), [NaN, 12, 0]);
  assert.deepEqual(traffic.rates('delivered', ''), [NaN, 3, 0]);
  assert.deepEqual(traffic.greatestLags('', 4)[0]?.values, [10, 24, 120]);
});

test('a pause and a topic that was created again leave gaps', () => {
  const traffic = new Traffic();
  traffic.add([topic('a', 100)], 10);
  traffic.add([topic('a', 3, {}, 9)], 12);
  traffic.add([topic('a', 900, {}, 9)], 60);
  traffic.add([topic('a', 902, {}, 9)], 62);
  assert.deepEqual(traffic.rates('sent', 'a'), [NaN, NaN, NaN, NaN, 1]);
});

test('the groups with the greatest lags are shown, and only ten minutes are kept', () => {
  const traffic = new Traffic();
  for (let second = 0; second < 2_000; second += 2) traffic.add([topic('a', 50, { x: 40, y: 50, z: 0 })], second);
  assert.deepEqual(traffic.greatestLags('a', 2).map((each) => each.group), ['x', 'z']);
  assert.equal(traffic.samples.length, 300);
});
test('the history of a member fills the charts before the first sample', () => {
  const traffic = new Traffic();
  traffic.add([topic('a', 400, { g: 390 })], 100);
  traffic.fillPast(parseHistory(`# ages 25000,15000,5000
althing_topic_messages_total{topic="a"} 100,200,400
althing_topic_messages_total{topic="not listed"} 7,9000
althing_group_waiting_messages{topic="a",group="g"} 0,50,10
`, 100_000));
  assert.deepEqual(traffic.samples.map((each) => each.seconds), [85, 95, 100]);
  assert.deepEqual(traffic.rates('sent', ''), [10, 20, NaN]);
  assert.deepEqual(traffic.rates('delivered', 'a'), [5, 24, NaN]);
  assert.deepEqual(traffic.greatestLags('', 4)[0]?.values, [50, 10, 10]);
});
