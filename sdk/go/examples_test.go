package althing_test

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	althing "althing.io/sdk"
)

func TestThePageShowsOnlyTestedCode(t *testing.T) {
	squeeze := func(text []byte) string { return strings.Join(strings.Fields(string(text)), " ") }
	tested := squeeze(must(os.ReadFile("examples_test.go")))
	tested += squeeze(must(os.ReadFile("internal/driver/barrier_test.go")))
	blocks := regexp.MustCompile("(?s)```go\n(.*?)```").FindAllSubmatch(must(os.ReadFile("../../docs/use/go.md")), -1)
	equal(t, len(blocks), 8)
	for _, block := range blocks {
		if !strings.Contains(tested, squeeze(block[1])) || strings.Count(string(block[1]), "\n") > 10 {
			t.Errorf("this example is in no test, or has more than ten lines:\n%s", block[1])
		}
	}
}

func TestTheExamplesOfThePage(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	t.Chdir(t.TempDir())
	createTopics(client, "orders", "invoices")
	release(client, "limits.json", `{"orders": 100}`)

	check(firstWrite(ctx, []string{endpoint(t)}))
	go client.Participate(ctx, "bank", 1, func(context.Context, althing.Call) ([]byte, error) { return nil, nil })
	equal(t, must(runSaga(ctx, client)), true)
	check(fencedLock(ctx, client))
	equal(t, string(must(client.Get(ctx, "stock/apples"))), "9")
	check(watchKeys(ctx, client, must(client.Delete(ctx, "stock/apples"))))
	equal(t, must(followConfiguration(ctx, client)), 100)
	must(client.Register(ctx, "orders", althing.Instance{Host: "10.0.0.7", Port: 8080}))
	equal(t, must(findService(ctx, client)).Address(), "10.0.0.7:8080")

	go exactlyOnce(ctx, client)
	check(client.Publish(ctx, "orders", althing.Message{Body: []byte("order 17")}))
	equal(t, string(receive(client, "invoices").Body), "order 17")
	equal(t, string(must(client.Get(ctx, "sold"))), "1")
}

func firstWrite(ctx context.Context, endpoints []string) error {
	client, err := althing.New(althing.Options{Endpoints: endpoints, Timeout: 30 * time.Second})
	if err != nil {
		return err
	}
	defer client.Close()
	_, err = client.Put(ctx, "stock/apples", []byte("10"))
	return err
}

func watchKeys(ctx context.Context, client *althing.Client, revision int64) error {
	for event, err := range client.Watch(ctx, "stock/", revision) {
		if err != nil || event.Deleted {
			return err
		}
		fmt.Println(event.Key, string(event.Value))
	}
	return nil
}

func fencedLock(ctx context.Context, client *althing.Client) error {
	lock, err := client.Lock(ctx, "stock")
	if err != nil {
		return err
	}
	defer lock.Unlock(ctx)
	_, err = client.Put(ctx, "stock/apples", []byte("9"), lock)
	return err
}

func followConfiguration(ctx context.Context, client *althing.Client) (int, error) {
	type Limits struct{ Orders int }
	config := althing.Config{Application: "shop", Name: "limits.json", Folder: "config-copy"}
	config.Secret = os.Getenv("CONFIG_SECRET")
	limits, err := althing.Follow(ctx, client, config, althing.JSON[Limits])
	if err != nil {
		return 0, err
	}
	defer limits.Close()
	fmt.Println(limits.Value().Orders)
	return limits.Value().Orders, nil
}

func findService(ctx context.Context, client *althing.Client) (althing.Instance, error) {
	orders, err := client.Discover(ctx, "orders")
	if err != nil {
		return althing.Instance{}, err
	}
	defer orders.Close()
	instance, err := orders.Pick()
	return instance, err
}

func exactlyOnce(ctx context.Context, client *althing.Client) error {
	orders := althing.Subscription{Topic: "orders", Group: "billing"}
	err := client.Process(ctx, orders, func(_ context.Context, order althing.Message, step *althing.Tx) error {
		value, err := step.Get("sold")
		sold, _ := strconv.Atoi(string(value))
		step.Put("sold", []byte(strconv.Itoa(sold+1)))
		step.Publish("invoices", althing.Message{Body: order.Body})
		return err
	})
	return err
}

func runSaga(ctx context.Context, client *althing.Client) (bool, error) {
	step := althing.Step{Name: "pay", Target: "worker:bank", Action: "pay", Undo: "refund", Input: []byte("30")}
	if err := client.StartSaga(ctx, althing.Saga{ID: "order-17", Steps: []althing.Step{step}}); err != nil {
		return false, err
	}
	committed, err := client.WaitForSaga(ctx, "order-17")
	return committed, err
}
