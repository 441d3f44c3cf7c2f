package main

import (
	"os"

	api "CLIENT"
)

func main() {
	client, name := must(api.NewClient(&api.Config{Address: "127.0.0.1:" + os.Args[1]})), os.Args[2]
	service := api.AgentServiceRegistration{Name: name, Port: 80, Check: &api.AgentServiceCheck{TTL: "1h"}}
	check(client.Agent().ServiceRegister(&service) == nil, "register")
	passing, meta, err := client.Health().Service(name, "", true, nil)
	check(len(must(passing, err)) == 0, "critical")
	check(client.Agent().UpdateTTL("service:"+name, "", "pass") == nil, "heartbeat")
	passing, _, err = client.Health().Service(name, "", true, &api.QueryOptions{WaitIndex: meta.LastIndex})
	check(must(passing, err)[0].Service.Port == 80, "passing")
	check(must(must(client.LockKey(name)).Lock(nil)) != nil, "lock")
	other := must(client.LockOpts(&api.LockOptions{Key: name, LockTryOnce: true, LockWaitTime: 50_000_000}))
	check(must(other.Lock(nil)) == nil, "the lock is held")
}

func must[T any](value T, err error) T {
	check(err == nil, err)
	return value
}

func check(holds bool, what any) {
	if !holds {
		panic(what)
	}
}
