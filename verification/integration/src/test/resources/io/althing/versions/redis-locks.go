package main

import (
	"context"
	"os"
	"time"

	redis "CLIENT"
)

func main() {
	ctx, key := context.Background(), os.Args[2]
	client := redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + os.Args[1], ReadTimeout: time.Minute})
	check(must(client.SetNX(ctx, key, "one", time.Minute).Result()), "lock")
	check(!must(client.SetNX(ctx, key, "other", time.Minute).Result()), "the lock is held")
	check(must(redis.NewScript("return redis.call('del', KEYS[1])").Run(ctx, client, []string{key}).Int()) == 1, "unlock")
	transaction := client.TxPipeline()
	transaction.Incr(ctx, key)
	second := transaction.Incr(ctx, key)
	must(transaction.Exec(ctx))
	check(second.Val() == 2, "transaction")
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
