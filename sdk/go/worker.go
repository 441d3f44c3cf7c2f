package althing

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// stopTimeout is how long running handlers may continue during a stop. Only tests change it.
var stopTimeout = 10 * time.Second

// errNotProcessed marks work that has ended for a reason other than its handler, and so costs no attempt.
var errNotProcessed = errors.New("althing: the work was not done")

// worker is what consumers and participants share: a bounded number of handlers, and an orderly stop.
type worker[R any] struct {
	stream[R]
	// withdrawal asks the member for no more work. withdrawn is closed when no more work is in transit.
	withdrawal any
	withdrawn  chan struct{}

	// A stop ends three contexts in turn: wanted when it begins, working when the handlers must return, and
	// reporting when the cluster has the outcome of all work.
	wanted, working, reporting context.Context

	slots    chan struct{}
	handlers sync.WaitGroup
}

// serve runs the stream until ctx ends, the client is closed or the cluster refuses it. It returns that cause.
func (w *worker[R]) serve(ctx context.Context, concurrency int) error {
	if concurrency < 1 {
		return errors.New("althing: the concurrency must be at least 1")
	}
	w.slots = make(chan struct{}, concurrency)
	if err := w.client.addWorker(); err != nil {
		return err
	}
	defer w.client.workers.Done()
	wanted, unbind := whileBoth(ctx, w.client.accepting)
	defer unbind()
	wanted, stop := context.WithCancelCause(wanted)
	defer stop(nil)
	working, interrupt := context.WithCancel(context.WithoutCancel(ctx))
	defer interrupt()
	reporting, disconnect := context.WithCancel(w.client.running)
	defer disconnect()
	w.wanted, w.working, w.reporting = wanted, working, reporting

	w.handlers.Go(func() {
		if err := w.run(reporting); wanted.Err() == nil {
			w.client.options.Logger.Error("a consumer or participant has stopped", "method", w.method, "error", err)
			stop(err)
		}
	})
	<-wanted.Done()
	w.drain(interrupt)
	disconnect()
	w.handlers.Wait()
	return context.Cause(wanted)
}

// drain reports the outcome of all work before the stream ends. The cluster treats anything else as a crash.
func (w *worker[R]) drain(interrupt func()) {
	w.requesting.Lock()
	w.stopping.Store(true)
	w.requesting.Unlock()
	grace := time.AfterFunc(stopTimeout, interrupt)
	defer grace.Stop()
	conn := w.current.Load()
	if conn == nil {
		return
	}
	conn.send(w.withdrawal)
	select {
	case <-w.withdrawn:
	case <-conn.open.Done():
	case <-time.After(attemptTimeout):
	}
	ctx, cancel := context.WithTimeout(w.reporting, stopTimeout+cleanupTimeout+attemptTimeout)
	defer cancel()
	// No handler runs while all slots are taken.
	for range cap(w.slots) {
		if !w.takeSlot(ctx) {
			return
		}
	}
	conn.finish()
	// The member ends the stream when it has read all requests.
	sleep(conn.open, time.Second)
}

func (w *worker[R]) takeSlot(ctx context.Context) bool {
	select {
	case w.slots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (w *worker[R]) dispatch(work func()) {
	// The cluster limits the work of one connection, but handlers of an earlier connection may still run.
	if w.takeSlot(w.reporting) {
		w.handlers.Go(func() {
			defer func() { <-w.slots }()
			work()
		})
	}
}

// call runs a handler. The error matches errNotProcessed if a stop has prevented the call, or has cut it short.
func (w *worker[R]) call(handler func(context.Context) ([]byte, error)) ([]byte, error) {
	if w.wanted.Err() != nil {
		return nil, errNotProcessed
	}
	result, err := isolated(w.working, func() ([]byte, error) { return handler(w.working) })
	if err == nil {
		return result, nil
	}
	// A handler can also use the application's context, which ends before its own.
	cancelled := w.wanted.Err() != nil && (errors.Is(err, w.wanted.Err()) || errors.Is(err, context.Cause(w.wanted)))
	if cancelled || w.working.Err() != nil {
		return nil, fmt.Errorf("%w, because the program stops: %w", errNotProcessed, err)
	}
	return nil, err
}
