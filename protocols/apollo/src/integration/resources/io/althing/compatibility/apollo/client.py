"""The package pyapollo-zenkilan, which reads again at an interval. See ApolloLanguagesTest for the steps."""
import os
import sys
import time

from pyapollo.client import ApolloClient

client = ApolloClient(sys.argv[1], "orders", sys.argv[2], cycle_time=1, cache_file_dir_path=os.getcwd())
while True:
    print(f"timeout={client.get_value('timeout')}", flush=True)
    time.sleep(0.1)
