// Holds a lock with redlock and ioredis while the leader is killed: see ClientPrograms.
const assert = require('node:assert');
const { once } = require('node:events');
const Redis = require('ioredis');
const Redlock = require('redlock');

const LEASE_MILLIS = 600_000;

async function main() {
  const sentinels = process.argv.slice(2).map(each => each.split(':')).map(([host, port]) => ({ host, port: +port }));
  const client = new Redis({ sentinels, name: 'mymaster' });
  client.on('error', error => console.error(error.message));
  const redlock = new Redlock([client], { retryCount: 0 });
  const held = await redlock.lock('node', LEASE_MILLIS);
  console.log('held');

  await once(process.stdin, 'data');
  while (!(await client.exists('node').then(() => true, () => false))) {
    await new Promise(resolve => setTimeout(resolve, 50));
  }
  await assert.rejects(redlock.lock('node', LEASE_MILLIS), Redlock.LockError);
  await (await held.extend(LEASE_MILLIS)).unlock();
  await redlock.lock('node', LEASE_MILLIS);
  console.log('done');
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
