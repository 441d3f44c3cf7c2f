import sys
import threading
from kazoo.client import KazooClient

owner, other = (KazooClient("127.0.0.1:" + sys.argv[1], timeout=30) for _ in range(2))
owner.start(60)
other.start(60)
path = owner.create("/" + sys.argv[2], b"1", ephemeral=True, sequence=True)
assert owner.set(path, b"2", version=0).version == 1
deleted = threading.Event()
assert other.get(path, watch=lambda event: deleted.set())[0] == b"2"
owner.stop()
deleted.wait()
assert other.exists(path) is None
other.stop()
