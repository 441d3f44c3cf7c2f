package althing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"althing.io/sdk/api/etcd"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
)

const (
	attemptTimeout   = 3 * time.Second
	forever          = 100 * 365 * 24 * time.Hour
	loginMethod      = "/etcdserverpb.Auth/Authenticate"
	responseBytesMax = 64 << 20
)

// transport sends all requests to one member until that member fails, and then to the next.
type transport struct {
	options     Options
	members     []*grpc.ClientConn
	preferred   atomic.Int32
	lastFailure atomic.Pointer[Error]
	outage      outage
	token       atomic.Pointer[string]
	// loggingIn is a lock for which a caller can stop waiting.
	loggingIn chan struct{}
	open      context.Context
	close     func()
}

func newTransport(options Options) (*transport, error) {
	open, cancel := context.WithCancelCause(context.Background())
	t := &transport{options: options, loggingIn: make(chan struct{}, 1), open: open}
	t.outage.log, t.outage.endpoints = options.Logger, slices.Clone(options.Endpoints)
	t.close = sync.OnceFunc(func() {
		cancel(ErrClosed)
		for _, member := range t.members {
			member.Close()
		}
	})
	for _, endpoint := range options.Endpoints {
		member, err := dial(endpoint, options)
		if err != nil {
			t.close()
			return nil, err
		}
		t.members = append(t.members, member)
	}
	t.preferred.Store(rand.Int32N(int32(len(t.members))))
	return t, nil
}

func dial(endpoint string, options Options) (*grpc.ClientConn, error) {
	address, err := url.Parse(endpoint)
	supported := err == nil && (address.Scheme == "https" || address.Scheme == "http" && options.TLS == nil)
	if !supported || address.Port() == "" {
		return nil, errors.New("althing: write each endpoint as https://HOST:PORT or, without TLS, http://HOST:PORT")
	}
	security := insecure.NewCredentials()
	if address.Scheme == "https" {
		security = credentials.NewTLS(options.TLS)
	}
	// With gRPC's default of up to two minutes, a session would expire long after its member has returned.
	pauses := backoff.DefaultConfig
	pauses.BaseDelay, pauses.MaxDelay = 100*time.Millisecond, 500*time.Millisecond
	// Passthrough resolves the name for each new connection, and so finds a member that has a new address.
	return grpc.NewClient("passthrough:///"+address.Host,
		grpc.WithTransportCredentials(security),
		grpc.WithUserAgent("althing-go"),
		grpc.WithPerRPCCredentials(applicationHeader(options.Application)),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: pauses, MinConnectTimeout: 10 * time.Second}),
		// Pings detect a silent member. Members close connections that ping more often than every 5 s.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(responseBytesMax)))
}

// applicationHeader names the application in every call, so that operators can see who uses what.
type applicationHeader string

func (name applicationHeader) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	// Members record at most 96 characters.
	return map[string]string{"althing-application": url.PathEscape(fmt.Sprintf("%.96s", string(name)))}, nil
}

func (applicationHeader) RequireTransportSecurity() bool { return false }

func (t *transport) failed(member int32, failure *Error) {
	if !failure.temporary() {
		return
	}
	t.lastFailure.Store(failure)
	// All members share one log, so after an overload another member would be just as busy.
	if !failure.overloaded() {
		t.preferred.CompareAndSwap(member, (member+1)%int32(len(t.members)))
	}
}

// record notes whether a failure shows that the member is out of reach, or that the cluster responds.
func (t *transport) record(member int32, failure *Error) {
	switch {
	case t.open.Err() != nil:
	case failure.temporary() && !failure.overloaded():
		t.outage.failed(member, failure.Message)
	default:
		t.outage.reached()
	}
}

// ended returns the error for a request whose context has ended.
func (t *transport) ended(ctx context.Context) error {
	cause := context.Cause(ctx)
	timedOut := cause == ErrUnavailable || cause == context.DeadlineExceeded
	if cause == ErrUnavailable {
		cause = fmt.Errorf("%w (Options.Timeout is %s)", cause, t.options.Timeout)
	}
	if last := t.lastFailure.Load(); last != nil && timedOut {
		return fmt.Errorf("%w; the last failure was: %s", cause, last.Message)
	}
	return cause
}

// pause waits between attempts. The pause grows only after all members have been tried.
func (t *transport) pause(ctx context.Context, failures int) {
	backOff(ctx, min(failures/len(t.members), 4))
}

// backOff sleeps for up to 640 ms. The time is random, so that clients do not all return at once.
func backOff(ctx context.Context, failures int) {
	half := 5 * time.Millisecond << min(failures, 6)
	sleep(ctx, half+rand.N(half))
}

// login returns the current token, and logs in if there is none. It returns nil for a client without a user.
func (t *transport) login(ctx context.Context) (*string, error) {
	if token := t.token.Load(); token != nil || t.options.User == "" {
		return token, nil
	}
	select {
	case t.loggingIn <- struct{}{}:
		defer func() { <-t.loggingIn }()
	case <-ctx.Done():
		return nil, t.ended(ctx)
	}
	if token := t.token.Load(); token != nil {
		return token, nil
	}
	request := &etcd.AuthenticateRequest{Name: t.options.User, Password: t.options.Password}
	response := &etcd.AuthenticateResponse{}
	if err := (caller{transport: t}).Invoke(ctx, loginMethod, request, response); err != nil {
		if failure, ok := errors.AsType[*Error](err); !ok || !failure.says("authentication is not enabled") {
			return nil, err
		}
	}
	t.token.Store(&response.Token)
	return &response.Token, nil
}

// forgetStaleToken reports whether a new login can cure the failure. If so, the next request logs in.
func (t *transport) forgetStaleToken(token *string, failure *Error) bool {
	stale := token != nil && failure.staleLogin()
	if stale {
		t.token.CompareAndSwap(token, nil)
	}
	return stale
}

// withToken replaces the headers in ctx, because the application's headers are meant for other servers.
func withToken(ctx context.Context, token *string) context.Context {
	headers := metadata.MD{}
	if token != nil && *token != "" {
		headers.Set("token", *token)
	}
	return metadata.NewOutgoingContext(ctx, headers)
}

// effect says what a request does, which decides whether it can be sent again.
type effect int

const (
	noEffect effect = iota
	deduplicated
	unrepeatable
)

// caller is a connection for generated stubs, which retries at other members where that is safe.
type caller struct {
	*transport
	effect effect
	// wait is how long the member may hold a request on purpose.
	wait time.Duration
	// attemptLimit replaces attemptTimeout, unless it is 0.
	attemptLimit time.Duration
	// sent, if set, receives the time at which the last attempt began.
	sent *time.Time
}

func (c caller) waiting(wait time.Duration) caller {
	c.wait = wait
	return c
}

func (c caller) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, errors.New("althing: Conn serves only unary calls: open a gRPC connection of your own for a stream")
}

func (c caller) Invoke(ctx context.Context, method string, request, response any, more ...grpc.CallOption) (err error) {
	ctx, unbind := whileBoth(ctx, c.open)
	defer unbind()
	ctx, cancel := context.WithTimeoutCause(ctx, c.options.Timeout+c.wait, ErrUnavailable)
	defer cancel()

	uncertain := false
	defer func() {
		if err != nil && uncertain && c.effect != noEffect {
			err = fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
		}
	}()
	for failures := 0; ctx.Err() == nil; failures++ {
		var token *string
		if method != loginMethod {
			if token, err = c.login(ctx); err != nil {
				return err
			}
		}
		failure := c.attempt(withToken(ctx, token), method, request, response, more)
		if failure == nil {
			return nil
		}
		uncertain = uncertain || failure.mayHaveEffect()
		curable := c.forgetStaleToken(token, failure) || failure.temporary()
		if !curable || uncertain && c.effect == unrepeatable && ctx.Err() == nil {
			return failure
		}
		c.pause(ctx, failures)
	}
	return c.ended(ctx)
}

func (c caller) attempt(ctx context.Context, method string, request, response any, more []grpc.CallOption) *Error {
	if c.effect != unrepeatable {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, cmp.Or(c.attemptLimit, attemptTimeout)+c.wait)
		defer cancel()
	}
	began := time.Now()
	if c.sent != nil {
		*c.sent = began
	}
	var trailer metadata.MD
	var receiver peer.Peer
	options := append([]grpc.CallOption{grpc.Trailer(&trailer), grpc.Peer(&receiver)}, more...)
	member := c.preferred.Load()
	err := c.members[member].Invoke(ctx, method, request, response, options...)
	if err == nil {
		c.outage.reached()
		return nil
	}
	failure := errorOf(err, trailer)
	// A call without a peer has never had a connection, so nothing was sent.
	failure.notExecuted = failure.notExecuted || receiver.Addr == nil
	if ctx.Err() != context.Canceled {
		c.failed(member, failure)
		// A short deadline of the application says nothing about the member.
		hasty := time.Since(began) < c.wait+min(attemptTimeout, c.options.Timeout)/2
		if failure.Code != codes.DeadlineExceeded || !hasty {
			c.record(member, failure)
		}
	}
	return failure
}
