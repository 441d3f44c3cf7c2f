import sys
import consul

client, name = consul.Consul(port=int(sys.argv[1])), sys.argv[2]
client.agent.service.register(name, port=80, check=consul.Check.ttl("1h"))
index, passing = client.health.service(name, passing=True)
assert not passing
client.agent.check.ttl_pass("service:" + name)
assert client.health.service(name, passing=True, index=index)[1][0]["Service"]["Port"] == 80
first, other = client.session.create(), client.session.create()
assert client.kv.put(name, "1", acquire=first) and not client.kv.put(name, "2", acquire=other)
assert client.kv.get(name)[1]["Value"] == b"1"
