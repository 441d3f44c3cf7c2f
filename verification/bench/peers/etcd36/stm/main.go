// Transfers between random accounts with the STM of etcd's client, and prints the commits per second.
// Arguments: endpoints with commas between, clients, accounts, milliseconds.
package main

import (
	"fmt"
	"log"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

// number returns 0 for the empty value of a new account.
func number(text string) int {
	value, _ := strconv.Atoi(text)
	return value
}

func main() {
	// The STM fails with "future revision" if its reads go to members that lag, so it gets one member.
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Args[1], ",")[:1]})
	if err != nil {
		log.Fatal(err)
	}
	accounts := number(os.Args[3])
	duration := time.Duration(number(os.Args[4])) * time.Millisecond
	start := time.Now().Add(time.Second)
	var commits atomic.Int64
	var clients sync.WaitGroup
	for range number(os.Args[2]) {
		clients.Add(1)
		go func() {
			defer clients.Done()
			for time.Since(start) < duration {
				one := rand.Intn(accounts)
				from, to := strconv.Itoa(one), strconv.Itoa((one+1+rand.Intn(accounts-1))%accounts)
				_, err := concurrency.NewSTM(client, func(tx concurrency.STM) error {
					left, raised := number(tx.Get(from))-1, number(tx.Get(to))+1
					tx.Put(from, strconv.Itoa(left))
					tx.Put(to, strconv.Itoa(raised))
					return nil
				})
				if err != nil {
					log.Fatal(err)
				}
				if elapsed := time.Since(start); elapsed > 0 && elapsed < duration {
					commits.Add(1)
				}
			}
		}()
	}
	clients.Wait()
	fmt.Println(float64(commits.Load()) / duration.Seconds())
}
