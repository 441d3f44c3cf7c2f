// Command etcd37 is the newest etcd, for benchmarks. The differential tests use etcd36.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() {
	etcdmain.Main(os.Args)
}
