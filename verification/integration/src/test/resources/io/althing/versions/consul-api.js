const assert = require("assert");
const Consul = require("consul");
const [port, name] = process.argv.slice(2);

(async () => {
  const client = new Consul({ host: "127.0.0.1", port, promisify: true });
  await client.agent.service.register({ name, port: 80, check: { ttl: "1h" } });
  assert.equal((await client.health.service({ service: name, passing: true })).length, 0);
  const watch = client.watch({ method: client.health.service, options: { service: name, passing: true } });
  const passing = new Promise((resolve) => watch.on("change", (all) => all.length && resolve(all)));
  await client.agent.check.pass(`service:${name}`);
  assert.equal((await passing)[0].Service.Port, 80);
  for (const isFirst of [true, false]) {
    const acquire = (await client.session.create()).ID;
    assert.equal(Boolean(await client.kv.set({ key: name, value: "1", acquire })), isFirst);
  }
  process.exit(0);
})();
