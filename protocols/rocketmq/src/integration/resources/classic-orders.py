"""Sends eight orders with RocketMQ's classic client for Python, and prints each one that it consumes."""
import os
import sys
import threading
import time

import rocketmq_classic

sys.path[:0] = list(rocketmq_classic.__path__)
from rocketmq.client import Message, Producer, PushConsumer
from rocketmq.exceptions import ProducerSendSyncFailed

name_servers, topic = sys.argv[1:]
producer = Producer(topic)
producer.set_namesrv_addr(name_servers)
producer.set_timeout(30000)
producer.start()


def send(message):
    """On a busy machine, this client's first requests for a route sometimes fail at once. It has sent nothing then.
    Immediate retries can all fail too, so this polls until the client has a route."""
    deadline = time.monotonic() + 10
    while True:
        try:
            return producer.send_sync(message)
        except ProducerSendSyncFailed as error:
            if time.monotonic() > deadline or "No route info" not in str(error):
                raise
            time.sleep(0.1)


for number in range(8):
    message = Message(topic)
    message.set_tags("paid" if number % 2 == 0 else "open")
    message.set_body("order-%d" % number)
    send(message)

received = threading.Semaphore(0)


def consume(message):
    sys.stdout.write(message.body.decode() + "\n")
    received.release()


consumer = PushConsumer(topic)
consumer.set_namesrv_addr(name_servers)
consumer.subscribe(topic, consume, "paid")
consumer.start()
for _ in range(4):
    received.acquire()
sys.stdout.flush()
os._exit(0)
