"""The package apollo-python, which waits for notifications. See ApolloLanguagesTest for the steps."""
import sys
import time

from apollo_python import ApolloClient

client = ApolloClient("orders", sys.argv[1], secret=sys.argv[2], client_ip="127.0.0.1")
while True:
    print(f"timeout={client.get_value('timeout')}", flush=True)
    time.sleep(0.1)
