// The package nacos, which uses HTTP only and sends its password with each request. See NacosLanguagesTest for the steps.
const assert = require('node:assert');
const {NacosConfigClient, NacosNamingClient} = require('nacos');

const [address, username, password, name] = process.argv.slice(2);
const logger = {debug() {}, info() {}, warn: console.error, error: console.error};

async function main() {
  const common = {namespace: 'shop', username, password};
  const config = new NacosConfigClient({...common, serverAddr: address, cacheDir: process.cwd(), requestTimeout: 30000});
  assert(await config.publishSingle(name, 'orders', 'a: 1'));
  assert.equal(await config.getConfig(name, 'orders'), 'a: 1');
  const changed = new Promise(resolve =>
    config.subscribe({dataId: name, group: 'orders'}, text => text === 'a: 新' && resolve()));

  const naming = new NacosNamingClient({...common, serverList: address, logger});
  await naming.ready();
  const instance = {ip: '10.0.0.1', port: 80, metadata: {'preserved.heart.beat.interval': '500'}};
  await naming.registerInstance(name, instance);
  let listener = () => {};
  const seen = count => new Promise(resolve => listener = hosts => hosts.length === count && resolve());
  const one = seen(1);
  naming.subscribe(name, hosts => listener(hosts));
  await one;
  console.log('registered');

  await changed;
  const two = seen(2);
  await naming.registerInstance(name, {ip: '10.0.0.2', port: 80});
  await two;
  await naming.deregisterInstance(name, instance);
  console.log('done');
  process.exit(0);
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
