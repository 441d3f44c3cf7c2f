// Holds a lock with redsync and go-redis while the leader is killed: see ClientPrograms.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

func main() {
	client := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "mymaster", SentinelAddrs: os.Args[1:]})
	locks := redsync.New(goredis.NewPool(client))
	held := locks.NewMutex("go", redsync.WithExpiry(10*time.Minute))
	wanted := locks.NewMutex("go", redsync.WithExpiry(10*time.Minute))
	if err := held.Lock(); err != nil {
		log.Fatal(err)
	}
	fmt.Println("held")

	bufio.NewScanner(os.Stdin).Scan()
	for client.Exists(context.Background(), "go").Err() != nil {
		time.Sleep(50 * time.Millisecond)
	}
	if wanted.TryLock() == nil {
		log.Fatal("the lock has two holders")
	}
	if isExtended, err := held.Extend(); !isExtended {
		log.Fatal("the lock is not extended: ", err)
	}
	if isReleased, err := held.Unlock(); !isReleased {
		log.Fatal("the lock is not released: ", err)
	}
	if err := wanted.TryLock(); err != nil {
		log.Fatal(err)
	}
	fmt.Println("done")
}
