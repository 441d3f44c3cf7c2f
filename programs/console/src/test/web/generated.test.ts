import assert from 'node:assert/strict';
import { test } from 'node:test';
import { api } from '#api';

/** Makes a call, and returns its result with the request that the member got. */
async function called<T>(response: object, call: () => Promise<T>): Promise<[T, unknown, unknown]> {
  let sent: [unknown, unknown] = [null, null];
  globalThis.fetch = async (path, request) => {
    sent = [path, JSON.parse(String(request?.body))];
    return Response.json(response);
  };
  return [await call(), ...sent];
}

test('a call goes to the path of its service and method, with bytes in base64', async () => {
  const request = { topic: 'orders', messages: [{ orderKey: 'ann', body: new Uint8Array([1, 2]) }] };
  const [, path, body] = await called({}, () => api.messaging.publish(request));
  assert.equal(path, '/althing/v1/messaging/publish');
  assert.deepEqual(body, { topic: 'orders', messages: [{ orderKey: 'ann', body: 'AQI=' }] });
  assert.equal((await called({}, () => api.rateLimits.take({})))[1], '/althing/v1/rate-limits/take');
});

test('a method can declare another path', async () => {
  assert.equal((await called({}, () => api.services.listNodes({})))[1], '/althing/v1/services/nodes');
});

test('omitted fields get their default values, and large numbers become numbers', async () => {
  const response = { topics: [{ topic: { name: 'orders', retention_millis: '259200000' } }] };
  const [found] = await called(response, () => api.messaging.listTopics({}));
  const topic = {
    name: 'orders', type: 'ANY', queues: 0, retentionMillis: 259_200_000, retentionBytes: 0, quotaMessages: 0,
    quotaBytes: 0,
  };
  assert.deepEqual(found.topics, [{ topic, queues: [], groups: [], createRevision: 0 }]);
  assert.equal(found.nextPage, '');
});

test('identifiers keep all their digits', async () => {
  const large = '9223372036854775807';
  const [node] = await called({ stat: { czxid: large, ephemeral_owner: large } }, () => api.znodes.get({}));
  assert.deepEqual([node.stat.czxid, node.stat.ephemeralOwner], [large, large]);
});

test('a missing optional field differs from an empty one', async () => {
  assert.equal((await called({}, () => api.znodes.get({})))[0].data, undefined);
  assert.deepEqual((await called({ data: '' }, () => api.znodes.get({})))[0].data, new Uint8Array());
});
