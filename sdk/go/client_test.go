// These tests need a new cluster at ALTHING_ENDPOINTS, which GoSdkTest provides. The suite tests the faults.
package althing_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	althing "althing.io/sdk"
	pb "althing.io/sdk/api/althingv1"
)

// A port on which nothing listens.
var nowhere = []string{"http://127.0.0.1:1"}

func TestCloseEndsEverythingThatRuns(t *testing.T) {
	althing.ShortenStops(t)
	ctx, client := context.Background(), connect(t)
	createTopics(client, "closing")
	release(client, "closing", "1")
	lock := must(client.Lock(ctx, "closing"))
	must(client.Register(ctx, "closing", althing.Instance{Host: "10.0.0.1", Port: 1}))
	must(client.Discover(ctx, "closing"))
	must(althing.Follow(ctx, client, althing.Config{Application: "shop", Name: "closing"}, strconv.Atoi))
	check(client.Publish(ctx, "closing", althing.Message{}))

	results, handling := make(chan error), make(chan context.Context, 2)
	go func() { results <- errorOf(client.Lock(ctx, "closing")) }()
	go func() { results <- client.Participate(ctx, "closing", 1, nil) }()
	go func() {
		results <- client.Consume(ctx, from("closing"), func(ctx context.Context, _ althing.Message) error {
			handling <- ctx
			<-ctx.Done()
			return nil
		})
	}()
	handler := <-handling
	var last error
	for _, last = range client.Watch(ctx, "closing", must(client.Put(ctx, "closing", nil))) {
		client.Close()
	}
	for _, err := range []error{last, <-results, <-results, <-results, lock.Unlock(ctx)} {
		is(t, err, althing.ErrClosed)
	}
	is(t, handler.Err(), context.Canceled)
	is(t, errorOf(client.Get(ctx, "closing")), althing.ErrClosed)
}

func TestConcurrentTransactionsLoseNoUpdate(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	var writers sync.WaitGroup
	for range 8 {
		writers.Go(func() {
			check(client.Transact(ctx, func(tx *althing.Tx) error {
				seen, err := tx.Scan("row/")
				tx.Put(fmt.Sprint("row/", len(seen.Values)), nil)
				return err
			}))
		})
	}
	writers.Wait()
	equal(t, len(must(client.Scan(ctx, "row/")).Values), 8)
	equal(t, must(client.Get(ctx, "row/7")) != nil, true)
	equal(t, must(client.Get(ctx, "row/8")) == nil, true)
}

func TestAScanReadsAllPagesAndOwnWrites(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	check(client.Transact(ctx, func(tx *althing.Tx) error {
		for i := range 1100 {
			tx.Put(fmt.Sprint("page\xff", i), nil)
		}
		return nil
	}))
	failure := errors.New("the body fails")
	is(t, client.Transact(ctx, func(tx *althing.Tx) error {
		tx.Delete("page\xff0")
		equal(t, len(must(tx.Scan("page\xff")).Values), 1099)
		return failure
	}), failure)
	equal(t, len(must(client.Scan(ctx, "page\xff")).Values), 1100)
}

func TestACancelledWaiterLeavesTheQueue(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	must(client.Lock(ctx, "queue"))
	is(t, errorOf(client.TryLock(ctx, "queue")), althing.ErrLocked)
	waiting, cancel := context.WithCancel(ctx)
	go func() {
		eventually(func() bool { return look(client, "queue").WaitingTotal == 1 })
		cancel()
	}()
	is(t, errorOf(client.Lock(waiting, "queue")), context.Canceled)
	equal(t, eventually(func() bool { return look(client, "queue").WaitingTotal == 0 }), true)
}

func TestAForcedReleaseFencesAndNotifiesTheHolder(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	lock := must(client.Lock(ctx, "forced"))
	request := &pb.ForceReleaseRequest{Name: "forced", Token: lock.Token()}
	request.Claimant = look(client, "forced").Holders[0].Claimant
	must(pb.NewLocksClient(client.Conn()).ForceRelease(ctx, request))
	is(t, errorOf(client.Put(ctx, "forced", nil, lock)), althing.ErrLockLost)
	<-lock.Context().Done()
	is(t, lock.Unlock(ctx), althing.ErrLockLost)
}

func TestStoppingAConsumerCostsNoAttempt(t *testing.T) {
	client := connect(t)
	createTopics(client, "stops")
	check(client.Publish(t.Context(), "stops", althing.Message{ID: "0"}, althing.Message{ID: "1"}))
	first, second := receive(client, "stops"), receive(client, "stops")
	equal(t, fmt.Sprint(first.ID, second.ID, first.Attempt+second.Attempt), "012")
}

func TestAStepMayTakeLongerThanTheTimeoutOfARequest(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	createTopics(client, "slow")
	check(client.Publish(ctx, "slow", althing.Message{}))
	hasty := must(althing.New(althing.Options{Endpoints: []string{endpoint(t)}, Timeout: 2 * time.Second}))
	defer hasty.Close()
	go hasty.Process(ctx, from("slow"), func(_ context.Context, message althing.Message, tx *althing.Tx) error {
		_, err := tx.Get("slow")
		if message.Attempt == 1 {
			time.Sleep(2200 * time.Millisecond)
		}
		tx.Put("slow", fmt.Append(nil, "attempt ", message.Attempt))
		return err
	})
	eventually(func() bool { return must(client.Get(ctx, "slow")) != nil })
	equal(t, string(must(client.Get(ctx, "slow"))), "attempt 1")
}

func TestStepsQueueForTwoHotKeysAndSeeThemAtOneRevision(t *testing.T) {
	const orders = 120
	ctx, client := t.Context(), connect(t)
	createTopics(client, "pair")
	check(client.Publish(ctx, "pair", make([]althing.Message, orders)...))
	subscription := althing.Subscription{Topic: "pair", Group: "test", Concurrency: 8}
	var runs, differences atomic.Int32
	go client.Process(ctx, subscription, func(_ context.Context, _ althing.Message, tx *althing.Tx) error {
		runs.Add(1)
		// A conflict names only the first key in sorted order, which this handler reads last.
		second, secondErr := tx.Get("pair/second")
		first, firstErr := tx.Get("pair")
		if err := errors.Join(secondErr, firstErr); err != nil {
			return err
		}
		if len(first) != len(second) {
			differences.Add(1)
		}
		tx.Put("pair", append(first, 'x'))
		tx.Put("pair/second", append(second, 'x'))
		return nil
	})
	equal(t, eventually(func() bool { return len(must(client.Get(ctx, "pair"))) == orders }), true)
	equal(t, differences.Load(), 0)
	if runs.Load() > orders*3/2 {
		t.Errorf("%d orders needed %d runs", orders, runs.Load())
	}
}

func TestADeadLetterSaysWhyItHasFailed(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	createTopics(client, "failing")
	messaging := pb.NewMessagingClient(client.Conn())
	must(messaging.SaveGroup(ctx, &pb.SaveGroupRequest{Group: &pb.ConsumerGroup{Name: "once", MaxAttempts: 1}}))
	check(client.Publish(ctx, "failing", althing.Message{}))
	consuming, stop := context.WithCancel(ctx)
	once := althing.Subscription{Topic: "failing", Group: "once"}
	is(t, client.Consume(consuming, once, func(context.Context, althing.Message) error {
		stop()
		return errors.New("no stock")
	}), context.Canceled)
	letters := must(messaging.Fetch(ctx, &pb.FetchRequest{Topic: "once.dead-letters", WaitMillis: 30_000}))
	equal(t, letters.Messages[0].Failure.Error, "no stock")
}

func TestAnUnusableReleaseKeepsTheLastValue(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	config := althing.Config{Application: "shop", Name: "number", Folder: t.TempDir()}
	is(t, errorOf(althing.Follow(ctx, client, config, strconv.Atoi)), althing.ErrNotFound)
	release(client, "number", "1")
	view := must(althing.Follow(ctx, client, config, strconv.Atoi))
	release(client, "number", "not a number")
	equal(t, must(althing.Follow(ctx, client, config, strconv.Atoi)).Value(), 1)
	release(client, "number", "2")
	for value := range view.Changes(ctx) {
		if value != 1 {
			equal(t, value, 2)
			break
		}
	}
	client.Close()
}

func TestADrainedInstanceIsNotPicked(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	leaving := must(client.Register(ctx, "drained", althing.Instance{Host: "10.0.0.1", Port: 1, Weight: 1000}))
	must(client.Register(ctx, "drained", althing.Instance{Host: "10.0.0.1", Port: 2}))
	service := must(client.Discover(ctx, "drained"))
	equal(t, must(leaving.Drain(ctx, 30*time.Second)), true)
	equal(t, must(service.Pick()).Port, 2)
}

func TestErrorsSayThatNothingHasHappened(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	is(t, client.Publish(ctx, "missing", althing.Message{}), althing.ErrNotFound)
	cutOff := must(althing.New(althing.Options{Endpoints: nowhere, Timeout: 100 * time.Millisecond}))
	defer cutOff.Close()
	err := cutOff.Publish(ctx, "missing", althing.Message{})
	is(t, err, althing.ErrUnavailable)
	equal(t, errors.Is(err, althing.ErrUnknownOutcome), false)
}

func endpoint(t *testing.T) string {
	url := os.Getenv("ALTHING_ENDPOINTS")
	if url == "" {
		t.Fatal("set ALTHING_ENDPOINTS to the URL of a new cluster")
	}
	return url
}

func connect(t *testing.T) *althing.Client { return connectWith(t, althing.Options{}) }

// connectWith returns a client. The test fails if a goroutine outlasts that client.
func connectWith(t *testing.T, options althing.Options) *althing.Client {
	before := runtime.NumGoroutine()
	if options.Endpoints == nil {
		options.Endpoints = append(nowhere, endpoint(t))
	}
	options.Timeout = time.Minute
	client := must(althing.New(options))
	t.Cleanup(func() {
		client.Close()
		if !eventually(func() bool { return runtime.NumGoroutine() <= before }) {
			stacks := make([]byte, 1<<20)
			t.Errorf("goroutines are left after Close:\n%s", stacks[:runtime.Stack(stacks, true)])
		}
	})
	return client
}

func createTopics(client *althing.Client, names ...string) {
	for _, name := range names {
		request := &pb.SaveTopicRequest{Topic: &pb.Topic{Name: name}}
		must(pb.NewMessagingClient(client.Conn()).SaveTopic(context.Background(), request))
	}
}

func release(client *althing.Client, name, text string) {
	request := &pb.PublishConfigRequest{Configs: []*pb.PublishedConfig{{
		Namespace: &pb.ConfigNamespace{Application: "shop", Name: name},
		File:      &pb.ConfigFile{Format: pb.ConfigFormat_TEXT, Text: text},
	}}}
	must(pb.NewConfigsClient(client.Conn()).Publish(context.Background(), request))
}

func look(client *althing.Client, lock string) *pb.ResourceState {
	return must(pb.NewLocksClient(client.Conn()).Look(context.Background(), &pb.LookRequest{Name: lock}))
}

func from(topic string) althing.Subscription {
	return althing.Subscription{Topic: topic, Group: "test"}
}

// receive stops its consumer during the first message.
func receive(client *althing.Client, topic string) (last althing.Message) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	client.Consume(ctx, from(topic), func(_ context.Context, message althing.Message) error {
		last = message
		stop()
		return nil
	})
	return last
}

func eventually(condition func() bool) bool {
	for began, ticks := time.Now(), time.Tick(10*time.Millisecond); time.Since(began) < time.Minute; <-ticks {
		if condition() {
			return true
		}
	}
	return false
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func errorOf[T any](_ T, err error) error { return err }

func is(t *testing.T, err, kind error) {
	t.Helper()
	if !errors.Is(err, kind) {
		t.Errorf("got the error %v, want %v", err, kind)
	}
}

func equal[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
