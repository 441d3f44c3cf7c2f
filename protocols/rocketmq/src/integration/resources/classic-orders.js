// Sends eight orders with the classic client for Node.js, and prints each one that it consumes.
const { Consumer, Message, Producer } = require('ali-ons');

const [nameServers, topic] = process.argv.slice(2);
const isOld = require('ali-ons/package.json').version.startsWith('3.5.');
const options = {
  httpclient: {},
  // Older versions take only one.
  nameSrv: isOld ? nameServers.split(';')[0] : nameServers.split(';'),
  accessKeyId: 'none',
  accessKeySecret: 'none',
  heartbeatBrokerInterval: 500,
  rebalanceInterval: 500,
};

async function main() {
  const producer = new Producer({ ...options, producerGroup: topic, sendMsgTimeout: 30000 });
  await producer.ready();
  for (let number = 0; number < 8; number++) {
    await producer.send(new Message(topic, number % 2 === 0 ? 'paid' : 'open', `order-${number}`));
  }
  let left = 4;
  const consumer = new Consumer({ ...options, consumerGroup: topic });
  consumer.subscribe(topic, 'paid', async message => {
    process.stdout.write(`${message.body}\n`, () => --left === 0 && process.exit(0));
  });
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
