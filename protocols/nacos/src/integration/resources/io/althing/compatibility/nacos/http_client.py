"""nacos-sdk-python 1.x, which uses HTTP only. See NacosLanguagesTest for the steps."""
import multiprocessing
import os
import queue
import sys
import time

import nacos

# The client's child processes must inherit its state. Since Python 3.14, that is no longer the default.
multiprocessing.set_start_method("fork")
address, user, password, name = sys.argv[1:5]
nacos.client.DEFAULTS["TIMEOUT"] = 60
client = nacos.NacosClient(address, namespace="shop", username=user, password=password, logDir=os.getcwd())
client.set_options(no_snapshot=True)


def until(condition):
    while not condition():
        time.sleep(0.05)


assert client.publish_config(name, "orders", "a: 1", config_type="yaml")
assert client.get_config(name, "orders") == "a: 1"
assert name in [each["dataId"] for each in client.get_configs(group="orders")["pageItems"]]
texts = queue.Queue()
client.add_config_watcher(name, "orders", lambda change: texts.put(change["content"]))

metadata = {"preserved.heart.beat.interval": "500"}
assert client.add_naming_instance(name, "10.0.0.1", 80, "DEFAULT", metadata=metadata, heartbeat_interval=0.5)
assert client.get_naming_instance(name, "10.0.0.1", 80, "DEFAULT")["metadata"] == metadata
print("registered", flush=True)

until(lambda: texts.get() == "a: 新")
assert client.modify_naming_instance(name, "10.0.0.1", 80, "DEFAULT", enable=False)
until(lambda: client.list_naming_instance(name)["hosts"] == [])
assert client.remove_naming_instance(name, "10.0.0.1", 80, "DEFAULT")
assert client.remove_config(name, "orders")
# The client polls in child processes, which would outlive this one.
for child in multiprocessing.active_children():
    child.kill()
print("done", flush=True)
os._exit(0)
