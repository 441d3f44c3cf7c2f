// Arguments: endpoints, and the name of a topic and a group in the namespace `shop`. Sends 16 orders and receives them
// with a push consumer, whose listener fails twice for the first one. Prints the body and the time in milliseconds of
// each delivery.
const { writeSync } = require('node:fs');
const { ConsumeResult, Producer, PushConsumer } = require('rocketmq-client-nodejs');

const [endpoints, name] = process.argv.slice(2);
// This client cannot resolve a list of addresses.
const configuration = { endpoints: endpoints.split(';')[0], namespace: 'shop', requestTimeout: 20000 };
let processed = 0;

function consume(message) {
  const body = message.body.toString();
  writeSync(1, `${body} ${Math.round(performance.now())}\n`);
  if (body === 'order-0' && message.deliveryAttempt < 3) {
    return ConsumeResult.FAILURE;
  }
  if (++processed === 16) {
    // A shutdown would wait for the last request for messages.
    process.exit(0);
  }
  return ConsumeResult.SUCCESS;
}

async function main() {
  const producer = new Producer({ ...configuration, topic: name });
  await producer.startup();
  for (let number = 0; number < 16; number++) {
    await producer.send({ topic: name, body: Buffer.from(`order-${number}`) });
  }
  const subscriptions = new Map([[name, '*']]);
  await new PushConsumer({ ...configuration, consumerGroup: name, subscriptions, messageListener: { consume } }).startup();
  setTimeout(() => process.exit(0), 30000);
}

main();
