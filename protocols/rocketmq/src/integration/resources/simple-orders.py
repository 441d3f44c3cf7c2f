"""Sends eight orders with RocketMQ's gRPC client for Python, and prints each one that a simple consumer gets."""
import os
import sys

from rocketmq import ClientConfiguration, Credentials, FilterExpression, Message, Producer, SimpleConsumer

endpoints, topic = sys.argv[1:]
configuration = ClientConfiguration(endpoints, Credentials(), request_timeout=20)
producer = Producer(configuration, (topic,))
producer.startup()
for number in range(8):
    order = Message()
    order.topic = topic
    order.tag = "paid" if number % 2 == 0 else "open"
    order.body = f"order-{number}".encode()
    producer.send(order)

consumer = SimpleConsumer(configuration, topic, {topic: FilterExpression("paid")})
consumer.startup()
left = 4
while left > 0:
    for order in consumer.receive(16, 60) or []:
        consumer.ack(order)
        print(order.body.decode(), flush=True)
        left -= 1
os._exit(0)
