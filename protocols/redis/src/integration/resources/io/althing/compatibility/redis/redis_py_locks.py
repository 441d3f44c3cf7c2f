"""Holds a lock and counts with redis-py while the leader is killed: see ClientPrograms."""
import sys
import time

import redis

sentinels = [(host, int(port)) for host, port in (each.split(":") for each in sys.argv[1:])]
client = redis.Sentinel(sentinels).master_for("mymaster")
held = client.lock("python", timeout=600)
assert held.acquire(blocking=False)
assert client.incr("python-id") == 1
print("held", flush=True)

sys.stdin.readline()
while True:
    try:
        assert client.get("python-id") == b"1"
        break
    except redis.RedisError:
        time.sleep(0.05)

wanted = client.lock("python", timeout=600)
assert not wanted.acquire(blocking=False)
assert held.extend(10)
held.release()
assert wanted.acquire(blocking=False)


def double(transaction):
    value = int(transaction.get("python-id"))
    transaction.multi()
    transaction.set("python-id", 2 * value)


client.transaction(double, "python-id")
assert client.incr("python-id") == 3
print("done", flush=True)
