package althing

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	pb "althing.io/sdk/api/althingv1"
	"google.golang.org/grpc/codes"
)

const (
	// The cluster rejects a deadline that is more than two minutes away.
	transactionTimeMax = 100 * time.Second
	stepFeatureLevel   = 2
	// rereadKeysMax says how many keys an attempt reads again, so that it can continue at a newer snapshot.
	rereadKeysMax = 16
)

// Tx is one attempt of a serializable transaction. Its reads see one snapshot and its own writes, and its changes
// are buffered until the commit. Use it in one goroutine, and only until its function returns.
type Tx struct {
	client *Client
	ctx    context.Context
	// No further attempt begins after the deadline.
	deadline time.Time
	// The cluster's clock showed clusterMillis at the first read, whose response arrived at firstRead.
	clusterMillis int64
	firstRead     time.Time
	request       pb.CommitKeysRequest
	reads         map[string]int64
	// writes has nil for a deletion.
	writes       map[string][]byte
	featureLevel int32
	turn         turn
	// readOrder has the keys of reads, in the order of the calls.
	readOrder []string
	// contended has the keys for whose locks each further attempt waits before it begins.
	contended       []string
	previousFailure error
	// failure prevents the commit, even if the application has ignored it.
	failure error
}

// Transact runs body, and commits its changes atomically. After a conflict, body runs again, until the client's
// timeout. If body returns an error, nothing changes.
func (c *Client) Transact(ctx context.Context, body func(*Tx) error) error {
	_, err := c.transact(ctx, c.options.Timeout, nil, body)
	return err
}

// transact repeats body after conflicts, for up to limit. The steps of one consumer share hot; otherwise it is nil.
func (c *Client) transact(ctx context.Context, limit time.Duration, hot *hotKeys, body func(*Tx) error) (int64, error) {
	deadline, previous := time.Now().Add(limit), &Tx{}
	if hot == nil {
		hot = newHotKeys(limit)
	}
	for failures := 0; ; failures++ {
		tx := &Tx{client: c, ctx: ctx, deadline: deadline, reads: map[string]int64{}, writes: map[string][]byte{}}
		tx.turn, tx.previousFailure = turn{client: c, hot: hot, began: time.Now()}, previous.failure
		revision, err := tx.run(previous.contendedInOrder(), body)
		repeatable := hasReason(tx.failure, "CONFLICT", "ENDED", "TIMED_OUT") || errors.Is(tx.failure, ErrCompacted)
		if !repeatable || errors.Is(tx.failure, ErrUnknownOutcome) {
			return revision, err
		}
		tx.findContended(tx.failure)
		previous = tx
		backOff(ctx, failures)
		if ctx.Err() != nil || time.Now().After(deadline) {
			return 0, errors.Join(err, context.Cause(ctx))
		}
	}
}

// findContended looks only at written keys, because a lock needs the permission to write its key.
func (tx *Tx) findContended(failure error) {
	for key := range tx.writes {
		if isConflictOn(failure, key) {
			tx.contended = append(tx.contended, key)
			tx.turn.hot.add(key)
		}
	}
}

// contendedInOrder returns the contended keys in the order in which the attempt has used them. Other steps acquire the
// locks while their handlers run, so this order avoids deadlocks.
func (tx *Tx) contendedInOrder() (keys []string) {
	for _, key := range slices.Concat(tx.readOrder, slices.Sorted(maps.Keys(tx.writes)), tx.contended) {
		if slices.Contains(tx.contended, key) && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// run waits for the locks of the contended keys, and runs and commits one attempt. It releases the locks, also if body
// panics.
func (tx *Tx) run(contended []string, body func(*Tx) error) (revision int64, err error) {
	defer func() { tx.turn.end(tx.ctx, revision > 0) }()
	tx.contended = slices.Clone(contended)
	for _, key := range contended {
		if err := tx.queueFor(key); err != nil {
			return 0, err
		}
	}
	if err := body(tx); err != nil {
		return 0, err
	}
	revision, tx.failure = tx.commit()
	return revision, tx.failure
}

func (tx *Tx) queueIfHot(key string) error {
	_, isRead := tx.reads[key]
	canContinue := tx.failure == nil && len(tx.request.Ranges) == 0 && len(tx.reads) <= rereadKeysMax
	if canContinue && !isRead && !tx.turn.held[key] && tx.turn.hot.contains(key) {
		return tx.queueFor(key)
	}
	return nil
}

// queueFor waits for a lock, and continues at a newer snapshot if the keys read so far are unchanged there.
func (tx *Tx) queueFor(key string) error {
	tx.contended = append(tx.contended, key)
	snapshot, err := tx.turn.acquire(tx.ctx, key, tx.deadline)
	if err != nil {
		tx.failure = err
		return err
	}
	tx.request.Snapshot = snapshot
	for known, revision := range tx.reads {
		page, err := tx.read([]byte(known), nil)
		if err != nil {
			return err
		}
		if revisionIn(page) != revision {
			tx.failure = conflict("another write has changed the key '%s'", known)
			return tx.failure
		}
	}
	return nil
}

// revisionIn returns the revision of the key that was read, or 0 if it does not exist.
func revisionIn(page *pb.ReadKeysResponse) int64 {
	if len(page.GetKeys()) == 0 {
		return 0
	}
	return page.Keys[0].Revision
}

// Get returns the value of a key. The value is nil only if the key does not exist.
func (tx *Tx) Get(key string) ([]byte, error) {
	if key == "" {
		return nil, errors.New("althing: a key must not be empty")
	}
	if value, written := tx.writes[key]; written {
		return bytes.Clone(value), nil
	}
	if err := tx.queueIfHot(key); err != nil {
		return nil, err
	}
	page, err := tx.read([]byte(key), nil)
	tx.reads[key], tx.readOrder = revisionIn(page), append(tx.readOrder, key)
	if len(page.GetKeys()) == 0 {
		return nil, err
	}
	return present(page.Keys[0].Value), nil
}

// Scan returns all keys with a prefix.
func (tx *Tx) Scan(prefix string) (Snapshot, error) {
	start, end := prefixRange(prefix)
	values := map[string][]byte{}
	for next := start; len(next) > 0; {
		page, err := tx.read(next, end)
		if err != nil {
			return Snapshot{}, err
		}
		for _, each := range page.Keys {
			values[string(each.Key)] = present(each.Value)
		}
		next = page.NextKey
	}
	tx.request.Ranges = append(tx.request.Ranges, &pb.RangeRead{Key: start, RangeEnd: end, Count: int32(len(values))})
	for key, value := range tx.writes {
		if value == nil {
			delete(values, key)
		} else if strings.HasPrefix(key, prefix) {
			values[key] = present(value)
		}
	}
	return Snapshot{values, tx.request.Snapshot}, nil
}

// Put writes a key with the commit.
func (tx *Tx) Put(key string, value []byte) { tx.writes[key] = present(value) }

// Delete deletes a key with the commit.
func (tx *Tx) Delete(key string) { tx.writes[key] = nil }

// Publish publishes messages with the commit.
func (tx *Tx) Publish(topic string, messages ...Message) {
	tx.request.Messages = append(tx.request.Messages, publishRequest(topic, messages))
}

// StartSaga starts a saga with the commit. The commit fails with the reason EXISTS if the saga's id is in use.
func (tx *Tx) StartSaga(saga Saga) { tx.request.Sagas = append(tx.request.Sagas, saga.request()) }

// RequireHeld lets the commit fail with [ErrLockLost] unless the cluster finds the locks still held.
func (tx *Tx) RequireHeld(locks ...*Lock) {
	for _, lock := range locks {
		tx.request.Held = append(tx.request.Held, lock.condition)
	}
}

func (tx *Tx) read(key, end []byte) (*pb.ReadKeysResponse, error) {
	request := &pb.ReadKeysRequest{Key: key, RangeEnd: end, Snapshot: tx.request.Snapshot}
	page, err := pb.NewKeyTransactionsClient(tx.client.reads()).Read(tx.ctx, request)
	if err != nil {
		tx.failure = err
	} else if tx.firstRead.IsZero() {
		tx.clusterMillis, tx.firstRead = page.TimeMillis, time.Now()
		tx.request.Snapshot, tx.featureLevel = page.Snapshot, page.FeatureLevel
	}
	return page, err
}

// identify chooses the id, with the cluster's deadline. Doing so late lets the application take as long as it needs.
func (tx *Tx) identify() {
	if tx.turn.valid() {
		tx.request.Transaction = tx.turn.id
	} else {
		due := time.Since(tx.firstRead) + min(tx.client.options.Timeout, transactionTimeMax)
		deadline := tx.clusterMillis + due.Milliseconds()
		tx.request.Transaction = &pb.KeyTransactionId{DeadlineMillis: deadline, Id: rand.Uint64() | 1}
	}
}

func (tx *Tx) commit() (int64, error) {
	request := &tx.request
	isStep := len(request.Acknowledge)+len(request.Held)+len(request.Sagas) > 0
	if tx.failure != nil || !isStep && len(tx.writes)+len(request.Messages) == 0 {
		return 0, tx.failure
	}
	// The attempt before may have ended with its conflict before it could write the key.
	tx.findContended(tx.previousFailure)
	for _, key := range slices.Sorted(maps.Keys(tx.writes)) {
		if err := tx.queueIfHot(key); err != nil {
			return 0, err
		}
	}
	if tx.firstRead.IsZero() {
		if _, err := tx.read(nil, nil); err != nil {
			return 0, err
		}
	}
	if isStep && tx.featureLevel < stepFeatureLevel {
		// A member of version 1.0 would ignore these parts, and apply the rest.
		text := "acknowledgements, locks and sagas in a commit need feature level 2: finish the upgrade"
		return 0, &Error{Code: codes.FailedPrecondition, Reason: "FEATURE_LEVEL", Message: text}
	}
	tx.identify()
	for key, revision := range tx.reads {
		request.Reads = append(request.Reads, &pb.KeyRead{Key: []byte(key), Revision: revision})
	}
	for _, key := range slices.Sorted(maps.Keys(tx.writes)) {
		value := tx.writes[key]
		request.Writes = append(request.Writes, &pb.KeyWrite{Key: []byte(key), Value: value, Delete: value == nil})
	}
	response, err := pb.NewKeyTransactionsClient(tx.client.writes()).Commit(tx.ctx, request)
	if errors.Is(err, ErrUnknownOutcome) || hasReason(err, "ENDED") {
		return tx.resolve()
	}
	return response.GetRevision(), err
}

// resolve finds out whether the commit has succeeded. If it has not, the cluster blocks its delayed copies.
func (tx *Tx) resolve() (int64, error) {
	outcome, err := pb.NewKeyTransactionsClient(tx.client.reads()).Rollback(tx.ctx, tx.request.Transaction)
	switch {
	case err != nil:
		return 0, fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	case outcome.State == pb.KeyTransactionOutcome_COMMITTED:
		return outcome.Revision, nil
	case outcome.State == pb.KeyTransactionOutcome_ROLLED_BACK:
		text := "the commit was not confirmed in time, and was rolled back"
		return 0, &Error{Code: codes.Unavailable, Reason: "ENDED", Message: text}
	}
	return 0, fmt.Errorf("%w: the cluster no longer knows the transaction, so read its keys", ErrUnknownOutcome)
}
