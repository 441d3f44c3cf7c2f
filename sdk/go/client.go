// Package althing is the client of Althing: keys, locks, configuration, services, messages and sagas.
//
// A [Client] retries requests at other members until its timeout, and a retry never takes effect twice.
// See docs/use/go.md for examples.
package althing

//go:generate ./generate.sh

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"google.golang.org/grpc"
)

// Version is the version of this module. It is that of the Althing release with which the module was tested.
const Version = "1.2.0"

// Options configure a [Client]. Only Endpoints is required.
type Options struct {
	// Endpoints are the URLs of the members, as http://HOST:PORT or https://HOST:PORT.
	Endpoints []string
	// TLS configures https endpoints. If it is nil, the system's authorities are trusted.
	TLS  *tls.Config
	User string
	// Password is the user's password, or one of its tokens.
	Password string
	// Timeout limits one request with all its retries; by default 10 s. A context can only shorten it.
	Timeout time.Duration
	// TTL is the time without a heartbeat after which a lock or a registration expires; by default 15 s.
	TTL time.Duration
	// Application is the name by which operators recognise this program; by default the name of its file.
	Application string
	// Logger receives failures that no caller waits for; by default [slog.Default].
	Logger *slog.Logger
}

// Client is a client of one cluster. It is safe for concurrent use.
type Client struct {
	options   Options
	host      string
	transport *transport
	producers producers

	// accepting ends when Close begins, which stops the consumers and participants. workers counts them.
	accepting     context.Context
	stopAccepting context.CancelCauseFunc
	workers       sync.WaitGroup
	// running ends when they have stopped. The transport stays open a little longer, so that locks can be released.
	running context.Context
	stop    context.CancelCauseFunc
	// starting ensures that no goroutine starts after its context has ended.
	starting   sync.Mutex
	goroutines sync.WaitGroup
}

// New returns a client, which connects with its first request.
func New(options Options) (*Client, error) {
	options.Timeout = cmp.Or(options.Timeout, 10*time.Second)
	options.TTL = cmp.Or(options.TTL, 15*time.Second)
	options.Application = cmp.Or(options.Application, filepath.Base(os.Args[0]))
	options.Logger = cmp.Or(options.Logger, slog.Default())
	if len(options.Endpoints) == 0 || options.Timeout < 0 || options.TTL < time.Second {
		return nil, errors.New("althing: a client needs an endpoint, a positive timeout, and a TTL of at least 1 s")
	}
	transport, err := newTransport(options)
	if err != nil {
		return nil, err
	}
	c := &Client{options: options, transport: transport}
	c.host, _ = os.Hostname() // The name is only shown to operators.
	c.running, c.stop = context.WithCancelCause(context.Background())
	c.accepting, c.stopAccepting = context.WithCancelCause(context.Background())
	return c, nil
}

// Conn returns a connection for the unary calls of the stubs in the package althingv1. It has the client's login
// and failover, and retries a request only while it certainly has had no effect.
func (c *Client) Conn() grpc.ClientConnInterface {
	return caller{transport: c.transport, effect: unrepeatable}
}

// Close stops consumers and participants as the end of their context does, releases locks and registrations, and
// disconnects. It waits for running handlers, so a handler should call it only in a new goroutine.
func (c *Client) Close() error {
	c.starting.Lock()
	c.stopAccepting(ErrClosed)
	c.starting.Unlock()
	// Running handlers may still need their locks.
	c.workers.Wait()
	c.starting.Lock()
	c.stop(ErrClosed)
	c.starting.Unlock()
	// What cannot be released in this time expires after its TTL.
	limit := time.AfterFunc(attemptTimeout, c.transport.close)
	c.goroutines.Wait()
	limit.Stop()
	c.transport.close()
	return nil
}

// spawn starts a goroutine for which Close waits. The channel is closed when the goroutine has ended.
func (c *Client) spawn(work func()) (<-chan struct{}, error) {
	c.starting.Lock()
	defer c.starting.Unlock()
	if c.running.Err() != nil {
		return nil, ErrClosed
	}
	done := make(chan struct{})
	c.goroutines.Go(func() {
		defer close(done)
		work()
	})
	return done, nil
}

// addWorker lets Close wait for a consumer or participant, which must call workers.Done.
func (c *Client) addWorker() error {
	c.starting.Lock()
	defer c.starting.Unlock()
	if c.accepting.Err() != nil {
		return ErrClosed
	}
	c.workers.Add(1)
	return nil
}

// reads is for requests whose effect, if any, does not matter to the application.
func (c *Client) reads() caller { return caller{transport: c.transport} }

// writes is for requests whose repetition the cluster recognises.
func (c *Client) writes() caller { return caller{transport: c.transport, effect: deduplicated} }

// whileBoth returns a child of ctx that also ends with other, and then has its cause.
func whileBoth(ctx, other context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	if other.Err() != nil {
		cancel(context.Cause(other))
	}
	unregister := context.AfterFunc(other, func() { cancel(context.Cause(other)) })
	return ctx, func() {
		unregister()
		cancel(nil)
	}
}

// sleep reports whether the time has passed before ctx ended.
func sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(duration):
	}
	return ctx.Err() == nil
}

// await waits until done is closed or ctx ends.
func await(ctx context.Context, done <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-done:
	}
}
