package althing

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"strings"
	"time"
)

const (
	// cleanupTimeout is how long a callback may take to return after its context has ended.
	cleanupTimeout = time.Second
	errorBytesMax  = 500
)

var errAbandoned = errors.New("althing: the callback has ignored the end of its context, and still runs")

// abortError describes a callback that has ended without returning.
type abortError struct {
	cause string
	stack string
}

func (e *abortError) Error() string { return e.cause }

// LogValue adds the stack, which is too long for a dead letter.
func (e *abortError) LogValue() slog.Value {
	return slog.GroupValue(slog.String("cause", e.cause), slog.String("stack", e.stack))
}

// isolated runs a callback of the application, and turns a panic or [runtime.Goexit] into an error. Only a goroutine
// of its own can contain Goexit. Shortly after ctx has ended, isolated returns without waiting for the callback.
func isolated[T any](ctx context.Context, callback func() (T, error)) (T, error) {
	type outcome struct {
		value T
		err   error
	}
	outcomes := make(chan outcome, 1)
	go func() {
		var result *outcome
		defer func() {
			if result == nil {
				abort := &abortError{"the callback has called runtime.Goexit", string(debug.Stack())}
				if value := recover(); value != nil {
					abort.cause = fmt.Sprint("the callback has panicked: ", value)
				}
				result = &outcome{err: abort}
			}
			outcomes <- *result
		}()
		value, err := callback()
		if err != nil {
			// The error's methods belong to the application too. They panic if it is a nil pointer, for example.
			_, _ = err.Error(), errors.Is(err, errAbandoned)
		}
		result = &outcome{value, err}
	}()

	var result outcome
	select {
	case result = <-outcomes:
	case <-ctx.Done():
		select {
		case result = <-outcomes:
		case <-time.After(cleanupTimeout):
			result.err = errAbandoned
		}
	}
	return result.value, result.err
}

// describe returns the text with which operators see the failure of a callback.
func describe(err error) string {
	text := err.Error()
	return strings.ToValidUTF8(text[:min(len(text), errorBytesMax)], "")
}
