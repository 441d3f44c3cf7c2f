package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"

	althing "althing.io/sdk"
	_ "github.com/go-sql-driver/mysql"
)

// ClientBarriersTest records the calls with the responses of the Java SDK, and afterwards compares the tables.
func TestBarrierRespondsLikeJava(t *testing.T) {
	address, err := url.Parse(os.Getenv("DATABASE"))
	if err != nil || address.Host == "" {
		t.Fatal("run this test through ClientBarriersTest")
	}
	barrier, source := althing.Barrier{}, address.String()+"?sslmode=disable"
	if address.Scheme == "mysql" {
		barrier.Dialect, source = althing.MySQL, fmt.Sprintf("%s@tcp(%s)%s", address.User, address.Host, address.Path)
	}
	if barrier.DB, err = sql.Open(address.Scheme, source); err != nil {
		t.Fatal(err)
	}
	defer barrier.DB.Close()
	if err := barrier.CreateTable(ctx); err != nil {
		t.Fatal(err)
	}
	if barrier.Dialect == althing.PostgreSQL {
		runExample(t, barrier.DB)
	}
	for i, line := range strings.Split(os.Getenv("CALLS"), "\n") {
		words := strings.SplitN(line, " ", 5)
		call := althing.Call{Saga: words[0], Step: "step", IsUndo: words[1] == "BACKWARD"}
		call.BeganMillis = int64(number(words[2]))
		result, err := barrier.Run(ctx, call, func(tx *sql.Tx) ([]byte, error) {
			if _, err := tx.Exec(fmt.Sprintf("INSERT INTO effects VALUES (%d)", i)); err != nil {
				return nil, err
			}
			text := fmt.Sprint(i)
			return []byte(text), map[string]error{"REFUSED": althing.Refusal(text), "RETRY": errors.New(text)}[words[3]]
		})
		response := "DONE:" + string(result)
		if errors.As(err, new(althing.Refusal)) {
			response = "REFUSED:" + err.Error()
		} else if err != nil {
			response = "RETRY:" + err.Error()
		}
		if response != words[4] {
			t.Errorf("call %d, %s: got %s", i, line, response)
		}
	}
}

// runExample runs the example of docs/use/go.md.
func runExample(t *testing.T, db *sql.DB) {
	barrier := althing.Barrier{DB: db, Dialect: althing.PostgreSQL}
	pay := func(ctx context.Context, call althing.Call) ([]byte, error) {
		return barrier.Run(ctx, call, func(tx *sql.Tx) ([]byte, error) {
			_, err := tx.ExecContext(ctx, "INSERT INTO ledger VALUES ($1, $2)", call.Action, string(call.Input))
			return nil, err
		})
	}

	_, err := db.Exec("CREATE TABLE ledger (action TEXT, amount INT)")
	for range 2 {
		_, failure := pay(ctx, althing.Call{Saga: "order-17", Step: "pay", Action: "pay", Input: []byte("30")})
		err = errors.Join(err, failure)
	}
	var paid int
	if err = errors.Join(err, db.QueryRow("SELECT SUM(amount) FROM ledger").Scan(&paid)); err != nil || paid != 30 {
		t.Errorf("paid %d: %v", paid, err)
	}
}
