package main

import (
	"context"
	"os"

	client "CLIENT"
	"CLIENT/concurrency"
)

func main() {
	ctx, key := context.Background(), os.Args[2]
	etcd := must(client.New(client.Config{Endpoints: []string{"127.0.0.1:" + os.Args[1]}}))
	revision := must(etcd.Put(ctx, key, "1")).Header.Revision
	check(string((<-etcd.Watch(ctx, key, client.WithRev(revision))).Events[0].Kv.Value) == "1", "watch")
	first := must(concurrency.NewSession(etcd))
	other := concurrency.NewMutex(must(concurrency.NewSession(etcd)), key)
	check(concurrency.NewMutex(first, key).Lock(ctx) == nil, "lock")
	check(other.TryLock(ctx) == concurrency.ErrLocked, "the lock is held")
	first.Close()
	check(other.TryLock(ctx) == nil, "the lock is free")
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
