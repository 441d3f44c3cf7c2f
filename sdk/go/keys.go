package althing

import (
	"context"
	"fmt"
	"iter"
	"strings"

	"althing.io/sdk/api/etcd"
	"google.golang.org/grpc/codes"
)

// Snapshot has the keys with a prefix, at one revision. Watch from Revision + 1 to miss no change.
type Snapshot struct {
	Values   map[string][]byte
	Revision int64
}

// Event is the change of one key.
type Event struct {
	Key      string
	Value    []byte
	Deleted  bool
	Revision int64
}

// Get returns the current value of a key. The value is nil only if the key does not exist.
func (c *Client) Get(ctx context.Context, key string) (value []byte, err error) {
	err = c.Transact(ctx, func(tx *Tx) error {
		value, err = tx.Get(key)
		return err
	})
	return value, err
}

// Scan returns all keys with a prefix, at the current revision.
func (c *Client) Scan(ctx context.Context, prefix string) (snapshot Snapshot, err error) {
	err = c.Transact(ctx, func(tx *Tx) error {
		snapshot, err = tx.Scan(prefix)
		return err
	})
	return snapshot, err
}

// Put writes a key, and returns the revision. It fails with [ErrLockLost] unless all given locks are still held.
func (c *Client) Put(ctx context.Context, key string, value []byte, held ...*Lock) (int64, error) {
	return c.transact(ctx, c.options.Timeout, nil, func(tx *Tx) error {
		tx.RequireHeld(held...)
		tx.Put(key, value)
		return nil
	})
}

// Delete deletes a key, and returns the revision. It fails with [ErrLockLost] unless all given locks are still held.
func (c *Client) Delete(ctx context.Context, key string, held ...*Lock) (int64, error) {
	return c.transact(ctx, c.options.Timeout, nil, func(tx *Tx) error {
		tx.RequireHeld(held...)
		tx.Delete(key)
		return nil
	})
}

// Watch yields each change of the keys with a prefix once and in order, also across failures of members.
// It begins at revision or, with 0, when the loop starts. It ends with an error, such as [ErrCompacted] or the
// error of ctx.
func (c *Client) Watch(ctx context.Context, prefix string, revision int64) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		start, end := prefixRange(prefix)
		// Each connection begins at the first revision that is still missing.
		next, wanted := revision, true
		changes := stream[etcd.WatchResponse]{client: c, method: "/etcdserverpb.Watch/Watch"}
		changes.first = func() any {
			return &etcd.WatchRequest{Create: &etcd.WatchRequest_Create{Key: start, RangeEnd: end, StartRevision: next}}
		}
		// Without reports of progress, a watch of quiet keys would fall behind a compaction, and could not resume.
		changes.probe = &etcd.WatchRequest{Progress: &etcd.WatchRequest_Progress{}}
		changes.receive = func(conn *connection, response *etcd.WatchResponse) error {
			if response.Canceled {
				return c.watchCancelled(conn, response)
			}
			// Older events can follow the response that confirms the creation.
			if len(response.Events) == 0 && (next == 0 || !response.Created) {
				next = max(next, response.Header.GetRevision()+1)
			}
			for _, each := range response.Events {
				next = each.Kv.ModRevision + 1
				event := Event{string(each.Kv.Key), each.Kv.Value, each.Deleted, each.Kv.ModRevision}
				if wanted = yield(event, nil); !wanted {
					return context.Canceled
				}
			}
			return nil
		}
		if err := changes.run(ctx); wanted {
			yield(Event{}, err)
		}
	}
}

func (c *Client) watchCancelled(conn *connection, response *etcd.WatchResponse) error {
	if response.CompactRevision > 0 {
		return fmt.Errorf("%w: scan the keys again, and watch from there", ErrCompacted)
	}
	// The reason can be the text of a gRPC error: "rpc error: code = … desc = etcdserver: …".
	text := response.CancelReason
	failure := &Error{Code: codes.FailedPrecondition, Message: text[max(0, strings.Index(text, "etcdserver: ")):]}
	if c.transport.forgetStaleToken(conn.token, failure) {
		return ErrUnavailable
	}
	return failure
}

// prefixRange returns the range of the keys with a prefix. A single zero byte stands for an open end.
func prefixRange(prefix string) (start, end []byte) {
	if prefix == "" {
		return []byte{0}, []byte{0}
	}
	for i := len(prefix) - 1; i >= 0; i-- {
		if prefix[i] != 0xff {
			return []byte(prefix), append([]byte(prefix[:i]), prefix[i]+1)
		}
	}
	return []byte(prefix), []byte{0}
}

// present returns a copy that is not nil, because nil stands for a missing value.
func present(value []byte) []byte { return append([]byte{}, value...) }
