package main

import (
	"os"
	"time"

	zk "CLIENT"
)

func connect() *zk.Conn {
	connection, _, err := zk.Connect([]string{"127.0.0.1:" + os.Args[1]}, 30*time.Second)
	return must(connection, err)
}

func main() {
	owner, other := connect(), connect()
	path := must(owner.Create("/"+os.Args[2], []byte("1"), zk.FlagEphemeral|zk.FlagSequence, zk.WorldACL(zk.PermAll)))
	check(must(owner.Set(path, []byte("2"), 0)).Version == 1, "version")
	data, _, events, err := other.GetW(path)
	check(string(must(data, err)) == "2", "data")
	owner.Close()
	check((<-events).Type == zk.EventNodeDeleted, "watch")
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
