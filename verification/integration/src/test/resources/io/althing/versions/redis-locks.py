import sys
import redis

client, key = redis.Redis("127.0.0.1", int(sys.argv[1])), sys.argv[2]
with client.lock(key, timeout=60):
    assert not client.lock(key).acquire(blocking=False) and client.pttl(key) > 0
assert client.pipeline().incr(key).incr(key).execute() == [1, 2]
