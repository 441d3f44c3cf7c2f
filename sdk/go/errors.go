package althing

import (
	"errors"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// The kinds of failure, for [errors.Is]. If a context has ended a request, its [context.Cause] matches too.
var (
	// ErrUnknownOutcome means that the request may have taken effect. Read the data back before you repeat it.
	// An error that does not match ErrUnknownOutcome guarantees that the request had no effect.
	ErrUnknownOutcome = errors.New("althing: the request may have taken effect")
	// ErrUnavailable means that no member has served the request within the client's timeout.
	ErrUnavailable = errors.New("althing: the cluster is unavailable")
	// ErrClosed means that the client is closed.
	ErrClosed = errors.New("althing: the client is closed")
	// ErrNotFound means that the topic, configuration, instance or saga does not exist.
	ErrNotFound = errors.New("althing: not found")
	// ErrDenied means that the login has failed, or that the user lacks a permission.
	ErrDenied = errors.New("althing: access is denied")
	// ErrConflict means that other writes have conflicted with each attempt of a transaction.
	ErrConflict = errors.New("althing: the transaction has a conflict")
	// ErrCompacted means that the cluster no longer has a revision. Scan the keys again, and watch from there.
	ErrCompacted = errors.New("althing: the revision is compacted")
	// ErrLocked means that another client holds the lock.
	ErrLocked = errors.New("althing: another client holds the lock")
	// ErrLockLost means that a lock was lost, so another client may hold it.
	ErrLockLost = errors.New("althing: the lock was lost")
)

// Error is the failure that a member, or the connection to it, has reported. Get it with [errors.As].
type Error struct {
	Code codes.Code
	// Reason is the cluster's code for the cause, such as NO_SUCH_TOPIC. It can be empty.
	Reason  string
	Message string

	notExecuted bool
}

func errorOf(err error, trailer metadata.MD) *Error {
	failure := status.Convert(err)
	return &Error{
		Code:        failure.Code(),
		Reason:      strings.Join(trailer.Get("althing-reason"), ""),
		Message:     strings.TrimPrefix(failure.Message(), "althing: "),
		notExecuted: len(trailer.Get("althing-not-executed")) > 0,
	}
}

func (e *Error) Error() string { return "althing: " + e.Message }

// Unwrap returns the kind of the failure, such as [ErrNotFound], or nil.
func (e *Error) Unwrap() error {
	switch {
	case e.temporary():
		return ErrUnavailable
	case e.Reason == "SESSION_LOST", e.Reason == "NOT_HELD":
		return ErrLockLost
	case e.Reason == "CONFLICT":
		return ErrConflict
	case e.Code == codes.NotFound:
		return ErrNotFound
	case e.Code == codes.OutOfRange && strings.Contains(e.Message, "compacted"):
		return ErrCompacted
	case e.Code == codes.PermissionDenied, e.Code == codes.Unauthenticated:
		return ErrDenied
	case e.staleLogin(), e.says("authentication failed", "permission denied"):
		return ErrDenied
	}
	return nil
}

// says reports whether this is one of the given errors of etcd's API, which have no reason.
func (e *Error) says(texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return strings.HasPrefix(e.Message, "etcdserver: "+text) })
}

func (e *Error) staleLogin() bool {
	return e.says("invalid auth token", "revision of auth store is old", "user name is empty")
}

func (e *Error) overloaded() bool { return e.says("too many requests") }

// turnedAway reports whether this member has dropped a request that another member may serve.
func (e *Error) turnedAway() bool {
	return e.Reason == "NOT_LEADER" || e.says("no leader", "rpc not supported for learner", "not capable")
}

// interrupted reports whether the call has ended without a decision of the cluster.
func (e *Error) interrupted() bool {
	switch e.Code {
	case codes.DeadlineExceeded, codes.Canceled, codes.Internal, codes.Unknown:
		return e.Reason == ""
	}
	return e.Code == codes.Unavailable
}

func (e *Error) temporary() bool { return e.interrupted() || e.turnedAway() || e.overloaded() }

func (e *Error) mayHaveEffect() bool {
	// A response can exceed a limit after its request has taken effect.
	tooLarge := e.Code == codes.ResourceExhausted && strings.Contains(e.Message, "larger than max")
	return (e.interrupted() || tooLarge) && !e.turnedAway() && !e.notExecuted
}

func hasReason(err error, reasons ...string) bool {
	failure, ok := errors.AsType[*Error](err)
	return ok && slices.Contains(reasons, failure.Reason)
}
