const assert = require("assert");
const { Etcd3 } = require("etcd3");
const [port, key] = process.argv.slice(2);

(async () => {
  const client = new Etcd3({ hosts: `127.0.0.1:${port}` });
  const watcher = await client.watch().key(key).create();
  const changed = new Promise((resolve) => watcher.on("put", resolve));
  await client.put(key).value("1");
  assert.equal((await changed).value.toString(), "1");
  const lock = await client.lock(`${key}/lock`).acquire();
  await assert.rejects(client.lock(`${key}/lock`).acquire());
  await lock.release();
  await client.lock(`${key}/lock`).acquire();
  process.exit(0);
})();
