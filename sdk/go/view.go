package althing

import (
	"context"
	"iter"
	"sync/atomic"
)

// View is a local value that the cluster keeps up to date. It is safe for concurrent use. Do not modify its values.
type View[T any] struct {
	current atomic.Pointer[version[T]]
	stop    context.CancelFunc
	done    <-chan struct{}
}

type version[T any] struct {
	value    T
	replaced chan struct{}
}

// Value returns the current value. It sends no request.
func (v *View[T]) Value() T { return v.current.Load().value }

// Changes yields the value now and after each change, until ctx ends or the view is closed. A slow reader skips
// older values.
func (v *View[T]) Changes(ctx context.Context) iter.Seq[T] {
	return func(yield func(T) bool) {
		for current := v.current.Load(); yield(current.value); current = v.current.Load() {
			select {
			case <-current.replaced:
			case <-ctx.Done():
				return
			case <-v.done:
				return
			}
		}
	}
}

// Close ends the subscription. The last value stays.
func (v *View[T]) Close() {
	v.stop()
	<-v.done
}

func (v *View[T]) set(value T) {
	close(v.current.Swap(&version[T]{value, make(chan struct{})}).replaced)
}

// start runs follow in the background, and waits until it has set the first value.
func (v *View[T]) start(ctx context.Context, c *Client, follow func(context.Context) error) (err error) {
	none := &version[T]{replaced: make(chan struct{})}
	v.current.Store(none)
	var following context.Context
	var failure error
	following, v.stop = context.WithCancel(c.running)
	if v.done, err = c.spawn(func() { failure = follow(following) }); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, c.options.Timeout, ErrUnavailable)
	defer cancel()
	select {
	case <-none.replaced:
		return nil
	case <-v.done:
		err = failure
	case <-ctx.Done():
		err = c.transport.ended(ctx)
	}
	v.Close()
	return err
}
