package althing

import (
	"context"
	"errors"
	"fmt"

	pb "althing.io/sdk/api/althingv1"
)

// Lock is a held lock or leadership. It is safe for concurrent use.
type Lock struct {
	// Each lock has a session of its own. Closing that session releases the lock, leaves the queue, and makes the
	// cluster reject delayed copies of the request. If the session cannot be closed, it expires. So no failure
	// leaves a lock behind.
	session   *session
	condition *pb.HeldResource
}

// Lock waits in the queue of a lock. ctx limits only the wait. The lock is not reentrant.
func (c *Client) Lock(ctx context.Context, name string) (*Lock, error) {
	return c.acquire(ctx, &pb.Resource{Name: name}, nil, true)
}

// TryLock acquires a lock if it is free, and otherwise returns [ErrLocked].
func (c *Client) TryLock(ctx context.Context, name string) (*Lock, error) {
	return c.acquire(ctx, &pb.Resource{Name: name}, nil, false)
}

// Campaign waits until this client leads an election, and publishes value for [Client.Leader].
// [Lock.Unlock] resigns.
func (c *Client) Campaign(ctx context.Context, name string, value []byte) (*Lock, error) {
	return c.acquire(ctx, &pb.Resource{Kind: pb.ResourceKind_ELECTION, Name: name}, value, true)
}

// Leader returns the value of an election's leader, or nil if there is no leader.
func (c *Client) Leader(ctx context.Context, name string) ([]byte, error) {
	request := &pb.LookRequest{Kind: pb.ResourceKind_ELECTION, Name: name, Limit: 1}
	state, err := pb.NewLocksClient(c.reads()).Look(ctx, request)
	if len(state.GetHolders()) == 0 {
		return nil, err
	}
	return present(state.Holders[0].Value), nil
}

// Token returns the fencing token, which is greater than the tokens of all earlier holders.
func (l *Lock) Token() int64 { return l.condition.Token }

// Held reports whether the lock cannot have expired. A pause can follow this check, so only the token protects data.
func (l *Lock) Held() bool { return l.session.safe() }

// Context returns a context that ends when the lock is lost or released. After a loss, its [context.Cause] is
// [ErrLockLost]. A release by an operator is noticed with the next heartbeat.
func (l *Lock) Context() context.Context { return l.session.alive }

// Unlock releases the lock. It returns [ErrLockLost] or [ErrClosed] if the lock has ended before. The release goes
// on after ctx has ended. If the cluster cannot be reached, the lock expires after the TTL.
func (l *Lock) Unlock(ctx context.Context) error {
	if l.Held() {
		l.session.end(nil)
	}
	await(ctx, l.session.done)
	if cause := context.Cause(l.session.alive); cause != context.Canceled {
		return cause
	}
	return nil
}

func (c *Client) acquire(ctx context.Context, resource *pb.Resource, value []byte, waits bool) (*Lock, error) {
	for {
		session, err := c.openSession(ctx, true)
		if err != nil {
			return nil, err
		}
		lock, err := session.acquire(ctx, resource, value, waits)
		if err == nil {
			return lock, nil
		}
		expired := hasReason(err, "SESSION_LOST") || errors.Is(context.Cause(session.alive), ErrLockLost)
		session.end(nil)
		if !expired {
			return nil, err
		}
		if !waits {
			return nil, fmt.Errorf("%w: the session has expired during the request", ErrUnavailable)
		}
	}
}

func (s *session) acquire(ctx context.Context, resource *pb.Resource, value []byte, waits bool) (*Lock, error) {
	ctx, cancel := whileBoth(ctx, s.alive)
	defer cancel()
	claimant := &pb.Claimant{Session: s.id, Owner: "1"}
	request := &pb.AcquireRequest{Claimant: claimant, Request: 1, Resources: []*pb.Resource{resource}, Value: value}
	conn := s.client.reads()
	if waits {
		request.WaitMillis, conn = -1, conn.waiting(forever)
	}
	response, err := pb.NewLocksClient(conn).Acquire(ctx, request)
	switch {
	case err != nil:
		return nil, err
	case !response.Acquired:
		return nil, ErrLocked
	case !s.safe():
		return nil, context.Cause(s.alive)
	}
	return &Lock{s, &pb.HeldResource{Claimant: claimant, Resource: resource, Token: response.Tokens[0]}}, nil
}
