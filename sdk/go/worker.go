package althing

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"
)

const (
	stopTimeout   = 10 * time.Second
	errorBytesMax = 500
)

// worker is what consumers and participants share: a bounded number of handlers, and an orderly stop.
type worker[R any] struct {
	stream[R]
	// withdrawal asks the member for no more work. withdrawn is closed when no more work is in transit.
	withdrawal any
	withdrawn  chan struct{}
	// requesting ensures that no request for more work follows the withdrawal.
	requesting sync.Mutex

	// wanted is the application's context.
	wanted context.Context
	// working is the context of the stream and the handlers. It outlasts the application's context during a stop.
	working  context.Context
	slots    chan struct{}
	handlers sync.WaitGroup
}

// serve runs the stream until ctx ends, and returns when no handler runs any more.
func (w *worker[R]) serve(ctx context.Context, concurrency int) error {
	if concurrency < 1 {
		return errors.New("althing: the concurrency must be at least 1")
	}
	working, abort := whileBoth(context.WithoutCancel(ctx), w.client.running)
	defer abort()
	w.wanted, w.working, w.slots = ctx, working, make(chan struct{}, concurrency)
	var failure error
	done, err := w.client.spawn(func() {
		failure = w.run(working)
		w.handlers.Wait()
	})
	if err != nil {
		return err
	}
	await(ctx, done)
	w.requesting.Lock()
	w.stopping.Store(true)
	w.requesting.Unlock()
	if conn := w.current.Load(); conn != nil {
		w.drain(conn)
	}
	abort()
	<-done
	return cmp.Or(context.Cause(ctx), failure)
}

// drain lets the running handlers finish. Without it, each stop would cost some messages an attempt.
func (w *worker[R]) drain(conn *connection) {
	ctx, cancel := context.WithTimeout(w.working, stopTimeout)
	defer cancel()
	conn.send(w.withdrawal)
	select {
	case <-w.withdrawn:
	case <-conn.open.Done():
	case <-ctx.Done():
	}
	// No handler runs while all slots are taken.
	for range cap(w.slots) {
		if w.takeSlot(ctx) != nil {
			return
		}
	}
	conn.finish()
	// The member ends the stream when it has read all requests.
	sleep(conn.open, time.Second)
}

func (w *worker[R]) takeSlot(ctx context.Context) error {
	select {
	case w.slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (w *worker[R]) dispatch(work func(context.Context)) {
	// The cluster limits the work of one connection, but handlers of an earlier connection may still run.
	if w.takeSlot(w.working) == nil {
		w.handlers.Go(func() {
			defer func() { <-w.slots }()
			work(w.working)
		})
	}
}

// describe returns the text with which operators see the failure of a handler.
func describe(err error) string {
	text := err.Error()
	return strings.ToValidUTF8(text[:min(len(text), errorBytesMax)], "")
}
