// Commits and rolls back a TCC action with seata-go. See SeataGoTest.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"CLIENT/pkg/client"
	"CLIENT/pkg/rm/tcc"
	"CLIENT/pkg/tm"
)

var outcomes = make(chan string, 16)

type reservation struct{}

func (*reservation) GetActionName() string { return "reserve" }

func (*reservation) Prepare(context.Context, interface{}) (bool, error) { return true, nil }

func (*reservation) Commit(_ context.Context, action *tm.BusinessActionContext) (bool, error) {
	outcomes <- fmt.Sprint("confirmed ", action.ActionContext["item"])
	return true, nil
}

func (*reservation) Rollback(_ context.Context, action *tm.BusinessActionContext) (bool, error) {
	outcomes <- fmt.Sprint("cancelled ", action.ActionContext["item"])
	return true, nil
}

type order struct {
	Item string `tccParam:"item"`
}

// A transaction would recover from a panic.
func check(err error) {
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func main() {
	client.InitPath("seatago.yml")
	reserve, err := tcc.NewTCCServiceProxy(&reservation{})
	check(err)
	for _, item := range []string{"book", "pen"} {
		err = tm.WithGlobalTx(context.Background(), &tm.GtxConfig{Name: item, Timeout: time.Minute},
			func(global context.Context) error {
				_, err := reserve.Prepare(global, order{item})
				check(err)
				if item == "pen" {
					return errors.New("sold out")
				}
				return nil
			})
		fmt.Println("result:", <-outcomes, "failed:", err != nil)
	}
}
