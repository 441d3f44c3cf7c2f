package althing

// This file lets transactions queue for the lock of a key that has had a conflict, instead of conflicting again.
// The locks only avoid conflicts. The cluster still checks each commit, so losing a lock is always safe.

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	pb "althing.io/sdk/api/althingv1"
	"google.golang.org/grpc/codes"
)

const (
	hotKeysMax = 64
	turnMin    = 10 * time.Second
	// turnFactor says how many times as long as the last attempt a turn is.
	turnFactor    = 3
	namedBytesMax = 200
)

// hotKeys are the keys on which one consumer, or one transaction, has recently had conflicts.
//
// They also choose the length of a turn. A turn should be short, because the lock of a handler that hangs or crashes
// stays until its turn ends. But it must cover the wait and the run of the handler, so it adapts to the last attempt.
type hotKeys struct {
	turnMax time.Duration

	mutex       sync.Mutex
	until       map[string]time.Time
	lastAttempt time.Duration
}

func newHotKeys(turnMax time.Duration) *hotKeys {
	return &hotKeys{turnMax: min(turnMax, transactionTimeMax), until: map[string]time.Time{}}
}

func (h *hotKeys) turnLength() time.Duration {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return min(h.turnMax, max(turnMin, turnFactor*h.lastAttempt))
}

func (h *hotKeys) attemptTook(duration time.Duration) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.lastAttempt = duration
}

// add makes a key hot for one turn. If there are too many, it forgets the key that would cool down first.
func (h *hotKeys) add(key string) {
	until := time.Now().Add(h.turnLength())
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.until[key] = until
	if len(h.until) > hotKeysMax {
		for other := range h.until {
			if h.until[other].Before(h.until[key]) {
				key = other
			}
		}
		delete(h.until, key)
	}
}

func (h *hotKeys) contains(key string) bool {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return time.Now().Before(h.until[key])
}

// turn is the locks of one attempt, which the cluster releases with its commit or after a limited time.
type turn struct {
	client *Client
	hot    *hotKeys
	began  time.Time
	id     *pb.KeyTransactionId
	ends   time.Time
	held   map[string]bool
}

// valid reports whether the id can still hold or await locks.
func (t *turn) valid() bool { return time.Now().Before(t.ends) }

// acquire waits for a lock until the deadline. It returns a snapshot that has the writes of the earlier holders.
func (t *turn) acquire(ctx context.Context, key string, deadline time.Time) (int64, error) {
	for time.Now().Before(deadline) {
		if !t.valid() {
			if err := t.start(ctx); err != nil {
				return 0, err
			}
		}
		request := &pb.LockKeyRequest{Transaction: t.id, Key: []byte(key)}
		response, err := pb.NewKeyTransactionsClient(t.client.reads().waiting(time.Second)).Lock(ctx, request)
		switch {
		case hasReason(err, "TIMED_OUT"):
			t.ends = time.Time{}
		case hasReason(err, "DEADLOCK"):
			return 0, conflict("waiting for the lock of '%s' would have been a deadlock", key)
		case err != nil:
			return 0, err
		case response.Granted:
			t.held[key] = true
			return response.Snapshot, nil
		}
	}
	return 0, conflict("other transactions have held the lock of '%s' until the time limit", key)
}

func (t *turn) start(ctx context.Context) error {
	if t.id != nil {
		// The last turn was too short.
		t.hot.attemptTook(time.Since(t.began))
	}
	page, err := pb.NewKeyTransactionsClient(t.client.reads()).Read(ctx, &pb.ReadKeysRequest{})
	if err != nil {
		return err
	}
	length := t.hot.turnLength()
	t.id = &pb.KeyTransactionId{DeadlineMillis: page.TimeMillis + length.Milliseconds(), Id: rand.Uint64() | 1}
	t.ends, t.held = time.Now().Add(length), map[string]bool{}
	return nil
}

// end releases the locks, unless a commit has done so.
func (t *turn) end(ctx context.Context, committed bool) {
	t.hot.attemptTook(time.Since(t.began))
	if t.valid() && !committed {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), attemptTimeout)
		defer cancel()
		// If this fails, the locks expire with the turn.
		_, _ = pb.NewKeyTransactionsClient(t.client.reads()).Rollback(ctx, t.id)
	}
}

func conflict(format, key string) error {
	return &Error{Code: codes.Aborted, Reason: "CONFLICT", Message: fmt.Sprintf(format, key)}
}

// isConflictOn uses that the cluster names the key of a conflict in its message: in quotes, and cut to 200 bytes.
func isConflictOn(err error, key string) bool {
	name := strings.ToValidUTF8(key[:min(len(key), namedBytesMax)], "\uFFFD")
	return hasReason(err, "CONFLICT") && strings.Contains(err.Error(), "'"+name+"'")
}
