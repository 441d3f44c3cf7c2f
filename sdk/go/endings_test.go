// These tests cover the endings that the generated suite cannot express in all languages.
package althing_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	althing "althing.io/sdk"
	pb "althing.io/sdk/api/althingv1"
)

func TestAPanicIsLoggedWithItsStackAndBecomesADeadLetter(t *testing.T) {
	ctx, log := t.Context(), &logBuffer{}
	client := connectWith(t, althing.Options{Logger: log.logger()})
	once := queueWithOneAttempt(client, "panics", "bad", "good")
	handled := make(chan string, 1)
	go client.Consume(ctx, once, func(_ context.Context, message althing.Message) error {
		if message.ID == "bad" {
			panic("no stock")
		}
		handled <- message.ID
		return nil
	})
	equal(t, <-handled, "good")
	request := &pb.FetchRequest{Topic: "panics.dead-letters", WaitMillis: 30_000}
	letters := must(pb.NewMessagingClient(client.Conn()).Fetch(ctx, request))
	equal(t, letters.Messages[0].Failure.Error, "the callback has panicked: no stock")
	equal(t, log.count("no stock", "endings_test.go"), 1)
}

func TestAHandlerThatAStopCutsShortCostsNoAttempt(t *testing.T) {
	althing.ShortenStops(t)
	client := connect(t)
	for _, name := range []string{"obeys-its-context", "obeys-the-outer-context", "ignores-all"} {
		stopping := must(althing.New(althing.Options{Endpoints: []string{endpoint(t)}, Timeout: time.Minute}))
		once := queueWithOneAttempt(client, name, "only")
		outer, cancel := context.WithCancel(t.Context())
		stopping.Consume(outer, once, func(ctx context.Context, _ althing.Message) error {
			switch name {
			case "obeys-its-context":
				go stopping.Close()
				<-ctx.Done()
				return errors.New("a database has cancelled the statement")
			case "obeys-the-outer-context":
				cancel()
				return outer.Err()
			}
			cancel()
			<-t.Context().Done()
			return nil
		})
		cancel()
		stopping.Close()
		request := &pb.TakeRequest{Topic: name, Group: name, WaitMillis: 30_000}
		if len(must(pb.NewMessagingClient(client.Conn()).Take(t.Context(), request)).Messages) != 1 {
			t.Errorf("a handler that %s has cost its message the only attempt", name)
		}
	}
}

func TestConsumeReturnsWhenItsGroupIsDeleted(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	once := queueWithOneAttempt(client, "deleted", "only")
	err := client.Consume(ctx, once, func(context.Context, althing.Message) error {
		return errorOf(pb.NewMessagingClient(client.Conn()).DeleteGroup(ctx, &pb.DeleteGroupRequest{Group: "deleted"}))
	})
	is(t, err, althing.ErrNotFound)
	equal(t, reasonOf(err), "GROUP_DELETED")
}

func TestAnOverdueHandlerIsLoggedWithTheSetting(t *testing.T) {
	log := &logBuffer{}
	client := connectWith(t, althing.Options{Logger: log.logger()})
	once := queueWithOneAttempt(client, "overdue", "only")
	once.ProcessingTime = time.Second
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	client.Consume(ctx, once, func(context.Context, althing.Message) error {
		eventually(func() bool { return log.count("Subscription.ProcessingTime", "=1s") > 0 })
		stop()
		return nil
	})
	equal(t, log.count("Subscription.ProcessingTime", "=1s"), 1)
}

func TestAnOutageAndItsEndAreLoggedOnce(t *testing.T) {
	ctx, log := t.Context(), &logBuffer{}
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	address := listener.Addr().String()
	listener.Close()
	client := connectWith(t, althing.Options{Endpoints: append(nowhere, "http://"+address), Logger: log.logger()})
	go client.Participate(ctx, "outage", 1, nil)
	eventually(func() bool { return log.count("cannot reach") > 0 })
	hasty, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	is(t, errorOf(client.Get(hasty, "outage")), context.DeadlineExceeded)

	listener = must(net.Listen("tcp", address))
	defer listener.Close()
	go relay(listener, strings.TrimPrefix(endpoint(t), "http://"))
	must(client.Get(ctx, "outage"))
	equal(t, log.count("cannot reach the cluster", address, "connection refused"), 1)
	equal(t, log.count("has reached the cluster again"), 1)
	equal(t, log.count("level="), 2)
}

func TestADeadlineOfTheApplicationIsNoOutage(t *testing.T) {
	log := &logBuffer{}
	client := connectWith(t, althing.Options{Endpoints: []string{endpoint(t)}, Logger: log.logger()})
	must(client.Lock(t.Context(), "deadline"))
	hasty, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	is(t, errorOf(client.Lock(hasty, "deadline")), context.DeadlineExceeded)
	equal(t, log.count("level="), 0)
}

// queueWithOneAttempt creates a topic and a group in which each lost attempt leaves a dead letter.
func queueWithOneAttempt(client *althing.Client, name string, ids ...string) althing.Subscription {
	createTopics(client, name)
	group := &pb.SaveGroupRequest{Group: &pb.ConsumerGroup{Name: name, MaxAttempts: 1}}
	must(pb.NewMessagingClient(client.Conn()).SaveGroup(context.Background(), group))
	for _, id := range ids {
		check(client.Publish(context.Background(), name, althing.Message{ID: id}))
	}
	return althing.Subscription{Topic: name, Group: name}
}

func reasonOf(err error) string {
	if failure, ok := errors.AsType[*althing.Error](err); ok {
		return failure.Reason
	}
	return ""
}

func relay(listener net.Listener, target string) {
	pipe := func(to, from net.Conn) {
		io.Copy(to, from)
		to.Close()
	}
	for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
		member := must(net.Dial("tcp", target))
		go pipe(client, member)
		go pipe(member, client)
	}
}

type logBuffer struct {
	mutex sync.Mutex
	lines []string
}

func (b *logBuffer) logger() *slog.Logger { return slog.New(slog.NewTextHandler(b, nil)) }

func (b *logBuffer) Write(line []byte) (int, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.lines = append(b.lines, string(line))
	return len(line), nil
}

// count returns the number of lines that contain all parts.
func (b *logBuffer) count(parts ...string) (count int) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, line := range b.lines {
		matches := true
		for _, part := range parts {
			matches = matches && strings.Contains(line, part)
		}
		if matches {
			count++
		}
	}
	return count
}
