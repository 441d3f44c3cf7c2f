package althing

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

const (
	// Members send a response on each native stream at least every 4 s.
	silenceLimit  = 7 * time.Second
	probeInterval = 4 * time.Second
	refusedPause  = 2 * time.Second
)

// connection is the sending side of a stream to one member. Its errors are ignored, because the receiving side
// reports them.
type connection struct {
	call     grpc.ClientStream
	token    *string
	open     context.Context
	sending  sync.Mutex
	finished bool
}

func (c *connection) send(request any) {
	c.sending.Lock()
	defer c.sending.Unlock()
	if !c.finished {
		_ = c.call.SendMsg(request)
	}
}

// finish tells the member that no request follows.
func (c *connection) finish() {
	c.sending.Lock()
	defer c.sending.Unlock()
	c.finished = true
	_ = c.call.CloseSend()
}

// stream receives responses of type R, and continues at another member when its member fails.
//
// A refusal before the first response ends the stream, and so does the deletion of a consumer's group. Any other
// refusal is logged and retried, because an operator can correct it. A watch differs: it sends its probe regularly,
// may be silent, and ends with any refusal.
type stream[R any] struct {
	client *Client
	method string
	// first returns the request with which each connection begins.
	first func() any
	probe any
	// receive handles a response. Its error counts as a refusal, except that ErrUnavailable only reconnects.
	receive func(*connection, *R) error

	// requesting orders requests for more work with the beginning of a connection, and with the stop.
	requesting sync.Mutex
	current    atomic.Pointer[connection]
	started    atomic.Bool
	stopping   atomic.Bool
	failures   int
	// refusal is the text of the refusal that was logged since the last response.
	refusal string
}

func (s *stream[R]) run(ctx context.Context) error {
	ctx, cancel := whileBoth(ctx, s.client.running)
	defer cancel()
	for ctx.Err() == nil && !s.stopping.Load() {
		if err := s.connect(ctx); ctx.Err() == nil && !errors.Is(err, ErrUnavailable) {
			if !s.started.Load() || s.probe != nil || hasReason(err, "GROUP_DELETED") {
				return err
			}
			if s.refusal != err.Error() {
				s.refusal = err.Error()
				s.client.options.Logger.Warn("the cluster refuses a stream; retrying", "method", s.method, "error", err)
			}
			sleep(ctx, refusedPause)
		}
		s.client.transport.pause(ctx, s.failures)
		s.failures++
	}
	return context.Cause(ctx)
}

// connect serves one connection, and returns why it has ended.
func (s *stream[R]) connect(ctx context.Context) error {
	t := s.client.transport
	token, err := t.login(ctx)
	if err != nil {
		return err
	}
	// A member without a leader gets no changes. This header lets it end the stream instead of staying silent.
	open, cancel := context.WithCancel(metadata.AppendToOutgoingContext(withToken(ctx, token), "hasleader", "true"))
	defer cancel()
	silence := time.AfterFunc(silenceLimit, cancel)
	defer silence.Stop()

	member := t.preferred.Load()
	fail := func(failure *Error) error {
		if ctx.Err() == nil && !s.stopping.Load() {
			if open.Err() != nil {
				failure.Message = fmt.Sprint("no response within ", silenceLimit)
			}
			t.failed(member, failure)
			t.record(member, failure)
		}
		if t.forgetStaleToken(token, failure) {
			return ErrUnavailable
		}
		return failure
	}
	call, err := t.members[member].NewStream(open, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, s.method)
	if err != nil {
		return fail(errorOf(err, nil))
	}
	conn := &connection{call: call, token: token, open: open}
	if !s.begin(conn) {
		return ErrUnavailable
	}
	if s.probe != nil {
		if _, err := s.client.spawn(func() { s.sendProbes(conn) }); err != nil {
			return err
		}
	}
	for {
		response := new(R)
		if err := call.RecvMsg(response); err != nil {
			return fail(errorOf(err, call.Trailer()))
		}
		silence.Stop()
		t.outage.reached()
		if err := s.receive(conn, response); err != nil {
			return err
		}
		s.started.Store(true)
		s.failures, s.refusal = 0, ""
		if s.probe == nil {
			silence.Reset(silenceLimit)
		}
	}
}

// begin sends the first request, unless the stream stops.
func (s *stream[R]) begin(conn *connection) bool {
	s.requesting.Lock()
	defer s.requesting.Unlock()
	if s.stopping.Load() {
		return false
	}
	conn.send(s.first())
	s.current.Store(conn)
	return true
}

func (s *stream[R]) sendProbes(conn *connection) {
	for sleep(conn.open, probeInterval) {
		conn.send(s.probe)
	}
}
