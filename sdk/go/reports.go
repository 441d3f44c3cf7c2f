package althing

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"time"

	pb "althing.io/sdk/api/althingv1"
)

// Thousands of instances can apply a release at once. Their reports must not delay its delivery to others.
const successDelayMin, successDelayMax = 500 * time.Millisecond, 2 * time.Second

// reporter keeps the latest report about one namespace in the cluster, where it halts or promotes a canary. The
// report has a session, so it ends with the program.
type reporter struct {
	client *Client
	self   *pb.ConfigClient
	latest atomic.Pointer[pb.ReportedRelease]
	// due fires when the latest report must be sent.
	due *time.Timer
	// responses gets a signal when the cluster has responded to a report.
	responses chan struct{}
	// Only run uses the session. It is nil until the first report, and after its loss.
	session *session
}

func newReporter(client *Client, self *pb.ConfigClient) *reporter {
	return &reporter{client: client, self: self, due: time.NewTimer(forever), responses: make(chan struct{}, 1)}
}

// report queues a report. The failure is empty for an applied release; otherwise the report is sent at once.
func (r *reporter) report(config *pb.ClientConfig, failure string) {
	if len(config.Sources) == 0 {
		return
	}
	status, delay := pb.ConfigStatus_REFUSED, time.Duration(0)
	if failure == "" {
		status, delay = pb.ConfigStatus_APPLIED, successDelayMin+rand.N(successDelayMax-successDelayMin)
	}
	r.latest.Store(&pb.ReportedRelease{Source: config.Sources[0], Status: status, Message: failure})
	r.due.Reset(delay)
}

// awaitFirst waits until the cluster has responded to the first report, if there is one.
func (r *reporter) awaitFirst(ctx context.Context, limit time.Duration) {
	if r.latest.Load() != nil {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		await(ctx, r.responses)
	}
}

// run sends the reports until ctx ends, and then lets the cluster delete them.
func (r *reporter) run(ctx context.Context) {
	logged := ""
	for r.awaitDue(ctx) {
		err := r.send(ctx)
		if err != nil && ctx.Err() == nil && !errors.Is(err, ErrUnavailable) && err.Error() != logged {
			logged = err.Error()
			r.client.options.Logger.Warn("the cluster refuses a report about a configuration", "error", err)
		}
		if err != nil && !errors.Is(err, ErrDenied) && !hasReason(err, "NO_SUCH_RELEASE") {
			r.due.Reset(refusedPause)
			continue
		}
		select {
		case r.responses <- struct{}{}:
		default:
		}
	}
	if r.session != nil {
		r.session.end(nil)
	}
}

// awaitDue reports whether a report is due before ctx ends.
func (r *reporter) awaitDue(ctx context.Context) bool {
	var lost <-chan struct{}
	if r.session != nil {
		lost = r.session.done
	}
	select {
	case <-ctx.Done():
	case <-r.due.C:
	case <-lost:
		r.session = nil
	}
	return ctx.Err() == nil
}

func (r *reporter) send(ctx context.Context) error {
	if r.session == nil {
		opened, err := r.client.openSession(ctx, false)
		if err != nil {
			return err
		}
		r.session = opened
	}
	request := &pb.ReportConfigRequest{Client: r.self, Lease: r.session.id}
	request.Releases = append(request.Releases, r.latest.Load())
	_, err := pb.NewConfigsClient(r.client.reads()).Report(ctx, request)
	return err
}
