package althing

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	pb "althing.io/sdk/api/althingv1"
)

// session is a lease with three heartbeats per TTL.
type session struct {
	client *Client
	id     uint64
	ttl    time.Duration
	// alive ends with the cause ErrLockLost, ErrClosed, or context.Canceled if the application has ended it.
	alive context.Context
	end   context.CancelCauseFunc
	// done is closed when the attempt to revoke the lease is over.
	done <-chan struct{}

	mutex sync.Mutex
	// renewed is when the last successful heartbeat was sent. The cluster counts the TTL from a later time.
	renewed time.Time
}

// openSession opens a session. It is revoked when it ends; after a loss only with revokeIfLost.
func (c *Client) openSession(ctx context.Context, revokeIfLost bool) (*session, error) {
	s := &session{client: c}
	// A retry can open a second session, which holds nothing and expires.
	sessions := pb.NewSessionsClient(caller{transport: c.transport, sent: &s.renewed})
	opened, err := sessions.Open(ctx, &pb.OpenSessionRequest{
		TtlSeconds:  int64(c.options.TTL.Seconds()),
		Label:       fmt.Sprint("pid ", os.Getpid()),
		Host:        c.host,
		Application: c.options.Application,
	})
	if err != nil {
		return nil, err
	}
	s.id, s.ttl = opened.Session, time.Duration(opened.TtlSeconds)*time.Second
	s.alive, s.end = context.WithCancelCause(c.running)
	s.done, err = c.spawn(func() {
		for s.safe() {
			s.heartbeat()
		}
		if revokeIfLost || context.Cause(s.alive) != ErrLockLost {
			// If this request fails, the lease expires.
			_, _ = pb.NewSessionsClient(c.reads()).Close(context.Background(), &pb.CloseSessionRequest{Session: s.id})
		}
	})
	return s, err
}

// deadline subtracts 2 % of the TTL, because the cluster's clock may run faster.
func (s *session) deadline() time.Time { return s.renewed.Add(s.ttl - s.ttl/50) }

// safe reports whether the lease cannot have expired. Once it is false, it stays false.
func (s *session) safe() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if time.Until(s.deadline()) <= 0 {
		s.end(ErrLockLost)
	}
	return s.alive.Err() == nil
}

// heartbeat sends the next heartbeat when it is due. Only this method writes renewed, so it reads without the mutex.
func (s *session) heartbeat() {
	ctx, cancel := context.WithDeadline(s.alive, s.deadline())
	defer cancel()
	interval := s.ttl / 3
	sleep(ctx, max(interval-time.Since(s.renewed), interval/10))

	var sent time.Time
	conn := caller{transport: s.client.transport, attemptLimit: min(interval, attemptTimeout), sent: &sent}
	response, err := pb.NewSessionsClient(conn).KeepAlive(ctx, &pb.KeepSessionAliveRequest{Session: s.id})
	switch {
	case errors.Is(err, ErrLockLost), response.GetTakenRevision() != 0:
		// The lease has ended, or an operator has released its lock.
		s.end(ErrLockLost)
	case err == nil:
		s.mutex.Lock()
		s.renewed = sent
		s.mutex.Unlock()
	case ctx.Err() == nil && !errors.Is(err, ErrUnavailable):
		s.client.options.Logger.Warn("a heartbeat has failed", "error", err)
	}
}
