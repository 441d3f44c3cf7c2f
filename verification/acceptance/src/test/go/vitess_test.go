// Package vitess runs Vitess' suite for topology servers against a running cluster. VitessTest starts it.
package vitess

import (
	"flag"
	"strconv"
	"testing"
	"time"
	_ "unsafe"

	"vitess.io/vitess/go/vt/proto/topodata"
	"vitess.io/vitess/go/vt/servenv"
	"vitess.io/vitess/go/vt/topo"
	_ "vitess.io/vitess/go/vt/topo/consultopo"
	_ "vitess.io/vitess/go/vt/topo/etcd2topo"
	suite "vitess.io/vitess/go/vt/topo/test"
	_ "vitess.io/vitess/go/vt/topo/zk2topo"
)

var (
	driver  = flag.String("driver", "", "Vitess' name of the driver: etcd2, zk2 or consul")
	address = flag.String("address", "", "HOST:PORT of the driver's protocol")
	prefix  = flag.String("prefix", "", "the beginning of all keys")
)

// How long the suite waits for a lock that is held. The driver for ZooKeeper reports the expected timeout only if its
// write and two reads have ended by then, so the suite's own 10 ms would measure the machine.
//
//go:linkname lockWait vitess.io/vitess/go/vt/topo/test.timeUntilLockIsTaken
var lockWait time.Duration

func TestTopology(t *testing.T) {
	lockWait = 2 * time.Second
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	// A cancelled watch of Consul ends only with its long poll, which takes 30 s by default.
	must(servenv.GetFlagSetFor("vtctld").Set("topo-consul-watch-poll-duration", "2s"))
	opened := 0
	emptyTopology := func() *topo.Server {
		opened++
		root := *prefix + strconv.Itoa(opened)
		server, err := topo.OpenServer(*driver, *address, root+"/global")
		must(err)
		cell := topodata.CellInfo{ServerAddress: *address, Root: root + "/local"}
		must(server.CreateCellInfo(t.Context(), suite.LocalCellName, &cell))
		return server
	}
	var unsupported []string
	if *driver == "zk2" {
		// This driver has no List. The suite would skip all further checks when it notices that.
		unsupported = []string{"checkList"}
	}
	suite.TopoServerTestSuite(t, t.Context(), emptyTopology, unsupported)
}
