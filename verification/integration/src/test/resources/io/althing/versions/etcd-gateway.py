import os
import sys
import etcd3gw

client, key = etcd3gw.client("127.0.0.1", int(sys.argv[1])), sys.argv[2]
client.put(key, "1")
events, cancel = client.watch(key, start_revision=client.get(key, metadata=True)[0][1]["mod_revision"])
assert next(events)["kv"]["value"] == b"1"
assert client.replace(key, "1", "2") and not client.replace(key, "1", "3")
with client.lock(key, ttl=60) as lock:
    assert lock.is_acquired()
assert not lock.is_acquired()
os._exit(0)
