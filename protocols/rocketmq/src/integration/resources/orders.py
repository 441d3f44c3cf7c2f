# Arguments: endpoints, and the name of a topic and a group in the namespace `shop`. Sends 16 orders and receives them
# with a push consumer, whose listener fails twice for the first one. Prints the body and the time in milliseconds of
# each delivery.
import os
import sys
import threading
import time

from rocketmq import (ClientConfiguration, ConsumeResult, Credentials, FilterExpression, Message, MessageListener,
                      Producer, PushConsumer)

endpoints, name = sys.argv[1:]
configuration = ClientConfiguration(endpoints, Credentials(), namespace="shop", request_timeout=20)
processed = threading.Semaphore(0)


class Listener(MessageListener):
    def consume(self, message):
        body = message.body.decode()
        os.write(1, f"{body} {time.monotonic_ns() // 1_000_000}\n".encode())
        if body == "order-0" and message.delivery_attempt < 3:
            return ConsumeResult.FAILURE
        processed.release()
        return ConsumeResult.SUCCESS


producer = Producer(configuration, (name,))
producer.startup()
for number in range(16):
    order = Message()
    order.topic = name
    order.body = f"order-{number}".encode()
    producer.send(order)
PushConsumer(configuration, name, Listener(), {name: FilterExpression()}).startup()
all(processed.acquire(timeout=30) for _ in range(16))
# A shutdown would wait for the last request for messages.
os._exit(0)
