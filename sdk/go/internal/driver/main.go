// The driver for the suite of all SDKs; see sdk/suite/README.md.
package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"time"

	althing "althing.io/sdk"
	_ "github.com/lib/pq"
)

var (
	ctx     = context.Background()
	client  *althing.Client
	options althing.Options
	stops   = map[string]func(){}
	locks   = map[string]*althing.Lock{}
	permits = make(chan struct{}, 1000)
)

func main() {
	interrupted, _ := signal.NotifyContext(ctx, os.Interrupt)
	exits := make(chan bool)
	go func() { exits <- serve() }()
	select {
	case isExit := <-exits:
		if isExit {
			return
		}
	case <-interrupted.Done():
	}
	if client != nil {
		client.Close()
	}
}

// serve executes commands, and reports whether the command exit has ended them.
func serve() (isExit bool) {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Split(lines.Text(), " ")
		if words[0] == "exit" {
			say("ok")
			return true
		}
		switch result, err := execute(words[0], words[1:]); {
		case err == nil:
			say("ok", result)
		case errors.Is(err, althing.ErrUnknownOutcome):
			say("error unknown", err)
		default:
			say("error failed", err)
		}
	}
	return false
}

func execute(command string, args []string) (result any, err error) {
	switch command {
	case "connect":
		err = connect(args[0], args[1:])
	case "close":
		err = client.Close()
	case "stop":
		stops[args[0]]()
	case "put":
		return client.Put(ctx, args[0], []byte(args[1]))
	case "get":
		return text(client.Get(ctx, args[0]))
	case "delete":
		_, err = client.Delete(ctx, args[0])
	case "list":
		return list(args[0])
	case "add":
		err = client.Transact(ctx, func(tx *althing.Tx) (err error) {
			result, err = add(tx, args[0], number(args[1]))
			return err
		})
		return result, err
	case "leader":
		return text(client.Leader(ctx, args[0]))
	case "publish":
		err = client.Publish(ctx, args[0], althing.Message{Body: []byte(args[1])})
	case "endings":
		return "error panic nil-pointer=dereference nil-error=dereference goexit=Goexit", nil
	case "callbacks":
		return "consume process participate parse", nil
	case "exits":
		return "return", nil
	case "proceed":
		permits <- struct{}{}
	case "saga":
		err = client.StartSaga(ctx, sagaOf(args[0], args[1], args[2:]...))
	case "outcome":
		committed, err := client.WaitForSaga(ctx, args[0])
		return map[bool]string{true: "committed", false: "rolled-back"}[committed], err
	default:
		return handle{args[0], client}.execute(command, args[1:])
	}
	return "", err
}

func connect(urls string, settings []string) (err error) {
	options = althing.Options{Endpoints: strings.Split(urls, ",")}
	for _, setting := range settings {
		switch name, value, _ := strings.Cut(setting, "="); name {
		case "user":
			options.User = value
		case "password":
			options.Password = value
		case "timeout":
			options.Timeout = time.Duration(number(value)) * time.Second
		case "ttl":
			options.TTL = time.Duration(number(value)) * time.Second
		case "ca":
			pem, err := os.ReadFile(value)
			if err != nil {
				return err
			}
			options.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
			options.TLS.RootCAs.AppendCertsFromPEM(pem)
		}
	}
	client, err = althing.New(options)
	return err
}

func list(prefix string) (string, error) {
	snapshot, err := client.Scan(ctx, prefix)
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(snapshot.Values)) {
		pairs = append(pairs, key+"="+string(snapshot.Values[key]))
	}
	return strings.Join(pairs, " "), err
}

func add(tx *althing.Tx, key string, amount int) (int, error) {
	value, err := tx.Get(key)
	sum := number(string(value)) + amount
	tx.Put(key, []byte(strconv.Itoa(sum)))
	return sum, err
}

func sagaOf(id, participant string, actions ...string) althing.Saga {
	saga := althing.Saga{ID: id, Application: "suite"}
	for i, action := range actions {
		step := althing.Step{Name: fmt.Sprint("s", i), Target: "worker:" + participant, Input: []byte(id)}
		step.Action, step.Undo = action, "undo-"+action
		saga.Steps = append(saga.Steps, step)
	}
	return saga
}

// handle executes the commands whose first argument is the name of a handle.
type handle struct {
	name   string
	client *althing.Client
}

func (h handle) execute(command string, args []string) (result any, err error) {
	switch command {
	case "lock":
		return h.hold(client.Lock(ctx, args[0]))
	case "trylock":
		return h.hold(client.TryLock(ctx, args[0]))
	case "campaign":
		return h.hold(client.Campaign(ctx, args[0], []byte(args[1])))
	case "held":
		return locks[h.name].Held(), nil
	case "watch":
		h.start(func(ctx context.Context) error { return h.watch(ctx, args[0], int64(number(args[1]))) })
	case "follow":
		err = h.follow(althing.Config{Application: args[0], Name: args[1], ClientID: args[2], Folder: args[3]})
	case "register":
		registration, err := client.Register(ctx, args[0], althing.Instance{Host: args[1], Port: number(args[2])})
		stops[h.name] = registration.Close
		return "", err
	case "discover":
		err = h.discover(args[0])
	case "consume":
		from := althing.Subscription{Topic: args[0], Group: args[1]}
		h.start(func(ctx context.Context) error { return h.client.Consume(ctx, from, h.consume) })
	case "process":
		from := althing.Subscription{Topic: args[0], Group: args[1], ProcessingTime: options.TTL}
		h.start(func(ctx context.Context) error { return h.process(ctx, from) })
	case "participate":
		err = h.participate(args[0], args[1:])
	case "script":
		err = scripts{h, args[1], args[3]}.open(args[0], number(args[2]))
	case "sell":
		h.start(func(ctx context.Context) error { return h.sell(ctx, args[0]) })
	default:
		log.Fatal("unknown command ", command)
	}
	return "", err
}

func (h handle) event(words ...any) { say(append([]any{"event", h.name}, words...)...) }

func (h handle) start(work func(context.Context) error) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	stops[h.name] = func() {
		cancel()
		<-done
	}
	go func() {
		defer close(done)
		log.Println(h.name, "has ended:", work(ctx))
	}()
}

func (h handle) hold(lock *althing.Lock, err error) (any, error) {
	if errors.Is(err, althing.ErrLocked) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	locks[h.name], stops[h.name] = lock, func() { lock.Unlock(ctx) }
	context.AfterFunc(lock.Context(), func() {
		if errors.Is(context.Cause(lock.Context()), althing.ErrLockLost) {
			h.event("lost")
		}
	})
	return lock.Token(), nil
}

func (h handle) watch(ctx context.Context, prefix string, revision int64) error {
	for event, err := range h.client.Watch(ctx, prefix, revision) {
		switch {
		case errors.Is(err, althing.ErrCompacted):
			h.event("compacted")
		case err != nil:
			return err
		case event.Deleted:
			h.event("delete", event.Key, event.Revision)
		default:
			h.event("put", event.Key, string(event.Value), event.Revision)
		}
	}
	return nil
}

func (h handle) follow(config althing.Config) error {
	view, err := althing.Follow(ctx, client, config, func(text string) (string, error) { return text, nil })
	if err != nil {
		return err
	}
	stops[h.name] = view.Close
	go func() {
		for text := range view.Changes(ctx) {
			h.event("config", text)
		}
	}()
	return nil
}

func (h handle) discover(name string) error {
	service, err := client.Discover(ctx, name)
	if err != nil {
		return err
	}
	stops[h.name] = service.Close
	go func() {
		for instances := range service.Changes(ctx) {
			var addresses []string
			for _, each := range instances {
				addresses = append(addresses, each.Address())
			}
			slices.Sort(addresses)
			h.event("instances", strings.Join(addresses, " "))
		}
	}()
	return nil
}

func (h handle) consume(_ context.Context, message althing.Message) error {
	h.event("message", string(message.Body), message.Attempt)
	return failIfFlaky(string(message.Body), message.Attempt)
}

func (h handle) process(ctx context.Context, from althing.Subscription) error {
	return h.client.Process(ctx, from, func(ctx context.Context, message althing.Message, tx *althing.Tx) error {
		text := string(message.Body)
		h.event("step", text)
		for _, key := range []string{"/count/" + text, "/total"} {
			if _, err := add(tx, from.Topic+key, 1); err != nil {
				return err
			}
		}
		run := text + "-" + rand.Text()
		tx.Publish(from.Topic+"-out", althing.Message{Body: []byte(run)})
		tx.StartSaga(sagaOf(run, from.Topic+"-worker", "ship"))
		if strings.HasPrefix(text, "hold") && message.Attempt == 1 {
			h.event("holding", text)
			select {
			case <-permits:
			case <-ctx.Done():
			}
		}
		return nil
	})
}

func (h handle) sell(ctx context.Context, topic string) error {
	from := althing.Subscription{Topic: topic, Group: topic, Concurrency: 16}
	return h.client.Process(ctx, from, func(_ context.Context, order althing.Message, tx *althing.Tx) error {
		h.event("run")
		_, err := add(tx, topic+"/sold", 1)
		tx.Publish(topic+"-out", althing.Message{Body: order.Body})
		tx.StartSaga(sagaOf(topic+"-"+string(order.Body), topic+"-worker", "ship"))
		return err
	})
}

func (h handle) participate(name string, database []string) (err error) {
	var barrier althing.Barrier
	if len(database) > 0 {
		if barrier.DB, err = sql.Open("postgres", database[0]); err != nil {
			return err
		}
		if err = barrier.CreateTable(ctx); err != nil {
			return err
		}
	}
	handler := func(ctx context.Context, call althing.Call) (_ []byte, err error) {
		h.event("call", call.Saga, call.Action, string(call.Input))
		if barrier.DB == nil {
			err = work(call, nil)
		} else {
			_, err = barrier.Run(ctx, call, func(tx *sql.Tx) ([]byte, error) { return nil, work(call, tx) })
		}
		return nil, errors.Join(err, failIfFlaky(call.Action, call.Attempt))
	}
	h.start(func(ctx context.Context) error { return h.client.Participate(ctx, name, 16, handler) })
	return nil
}

func work(call althing.Call, tx *sql.Tx) (err error) {
	if tx != nil {
		_, err = tx.Exec("INSERT INTO effects (saga, action) VALUES ($1, $2)", call.Saga, call.Action)
	}
	if err == nil && call.Action == "refuse" {
		return althing.Refusal("refused")
	}
	return err
}

func failIfFlaky(text string, attempt int) error {
	if text == "flaky" && attempt == 1 {
		return errors.New("flaky")
	}
	return nil
}

func say(words ...any) { fmt.Println(strings.Join(strings.Fields(fmt.Sprintln(words...)), " ")) }

func text(value []byte, err error) (string, error) { return string(value), err }

// number returns 0 for an empty text.
func number(text string) int {
	value, _ := strconv.Atoi(text)
	return value
}
