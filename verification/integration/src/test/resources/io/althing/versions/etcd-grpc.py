import sys
import etcd3

client, key = etcd3.client("127.0.0.1", int(sys.argv[1])), sys.argv[2]
events, cancel = client.watch(key)
client.put(key, "1")
assert next(events).value == b"1"
cancel()
assert client.replace(key, "1", "2") and not client.replace(key, "1", "3")
with client.lock(key, ttl=60) as lock:
    assert lock.is_acquired()
assert not lock.is_acquired()
