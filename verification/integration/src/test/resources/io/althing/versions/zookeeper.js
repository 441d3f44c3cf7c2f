const assert = require("assert");
const { promisify } = require("util");
const zookeeper = require("node-zookeeper-client");
const [port, name] = process.argv.slice(2);
const call = (client, method, ...values) => promisify(client[method]).apply(client, values);

(async () => {
  const [owner, other] = [0, 1].map(() => zookeeper.createClient(`127.0.0.1:${port}`));
  owner.connect();
  other.connect();
  const path = await call(owner, "create", `/${name}`, Buffer.from("1"), zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL);
  assert.equal((await call(owner, "setData", path, Buffer.from("2"), 0)).version, 1);
  let notify;
  const deleted = new Promise((resolve) => (notify = resolve));
  assert.equal((await call(other, "getData", path, notify)).toString(), "2");
  owner.close();
  await deleted;
  assert(!(await call(other, "exists", path)));
  process.exit(0);
})();
