const assert = require("assert");
const Redis = require("ioredis");
const [port, key] = process.argv.slice(2);

(async () => {
  const client = new Redis(Number(port), "127.0.0.1");
  assert.equal(await client.set(key, "one", "PX", 60000, "NX"), "OK");
  assert.equal(await client.set(key, "other", "PX", 60000, "NX"), null);
  assert.equal(await client.eval("return redis.call('del', KEYS[1])", 1, key), 1);
  assert.deepEqual(await client.multi().incr(key).incr(key).exec(), [[null, 1], [null, 2]]);
  process.exit(0);
})();
