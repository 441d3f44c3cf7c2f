"""Five clients increment a counter in one node, each with kazoo's lock."""
import sys
import threading

from kazoo.client import KazooClient

COUNTER = "/kazoo/counter"
holders = []
most = []


def increment(number):
    client = KazooClient(hosts=sys.argv[1])
    client.start(timeout=20)
    try:
        with client.Lock("/kazoo/lock", f"client-{number}"):
            holders.append(number)
            most.append(len(holders))
            value, stat = client.get(COUNTER)
            client.set(COUNTER, str(int(value) + 1).encode())
            holders.remove(number)
    finally:
        client.stop()
        client.close()


first = KazooClient(hosts=sys.argv[1])
first.start(timeout=20)
first.create(COUNTER, b"0", makepath=True)
clients = [threading.Thread(target=increment, args=(number,)) for number in range(5)]
for client in clients:
    client.start()
for client in clients:
    client.join()
print(f"{int(first.get(COUNTER)[0])} holders, {max(most)} at a time")
first.stop()
first.close()
