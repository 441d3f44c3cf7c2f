package althing

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	pb "althing.io/sdk/api/althingv1"
)

const (
	sagaPoll       = 10 * time.Second
	resultBytesMax = 65_536
)

// Saga is a list of steps that the cluster runs in order. It undoes them after a refusal, or after the timeout.
type Saga struct {
	// ID is required. Starting the same saga again has no effect, so derive it from the business operation.
	ID    string
	Steps []Step
	// Application is part of the key for permissions; by default "default".
	Application string
	// Timeout is by default one minute.
	Timeout time.Duration
}

// Step is a step of a saga.
type Step struct {
	Name string
	// Target is "worker:NAME" for a program that calls [Client.Participate], or a URL.
	Target string
	Action string
	// Undo is the action at the same target that compensates Action; empty if there is nothing to undo.
	Undo  string
	Input []byte
}

// Call is the cluster's request to run or undo a step. It can arrive twice or late, so pass it through a [Barrier].
type Call struct {
	Saga   string
	Step   string
	Action string
	IsUndo bool
	Input  []byte
	// Results has the results of the earlier steps, by their names.
	Results map[string][]byte
	Attempt int
	// BeganMillis is when the saga began. It tells apart the runs of an id that is used again after its retention.
	BeganMillis int64
}

// CallHandler runs a call. It returns a result for later steps, or a [Refusal]. After any other error or a
// panic, the cluster repeats the call.
type CallHandler func(context.Context, Call) ([]byte, error)

// Refusal is the error with which a participant refuses a step for good. The cluster then rolls the saga back.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// StartSaga stores a saga, which the cluster then runs to its end. It fails with the reason EXISTS if a different
// saga has the id.
func (c *Client) StartSaga(ctx context.Context, saga Saga) error {
	if saga.ID == "" {
		return errors.New("althing: a saga needs an id, so that a retry cannot start it twice")
	}
	_, err := pb.NewTransactionsClient(c.writes()).Begin(ctx, saga.request())
	return err
}

// WaitForSaga waits until a saga has committed or is undone, also while the cluster is unavailable.
func (c *Client) WaitForSaga(ctx context.Context, id string) (committed bool, err error) {
	request := &pb.GetTransactionRequest{Id: id, WaitMillis: int32(sagaPoll.Milliseconds())}
	for ctx.Err() == nil {
		found, err := pb.NewTransactionsClient(c.reads().waiting(sagaPoll)).Get(ctx, request)
		if err != nil && !errors.Is(err, ErrUnavailable) {
			return false, err
		}
		switch found.GetSummary().GetState() {
		case pb.TransactionState_COMMITTED:
			return true, nil
		case pb.TransactionState_ROLLED_BACK:
			return false, nil
		}
	}
	return false, context.Cause(ctx)
}

// Participate runs the steps of sagas whose target is "worker:NAME", up to concurrency at a time. It blocks and
// stops as [Client.Consume] does.
func (c *Client) Participate(ctx context.Context, name string, concurrency int, handler CallHandler) error {
	var w worker[pb.ParticipateResponse]
	w.client, w.method = c, pb.Transactions_Participate_FullMethodName
	w.first = func() any { return &pb.ParticipateRequest{Participant: name, Concurrency: int32(concurrency)} }
	// Members do not confirm this withdrawal. They repeat the calls that were in transit.
	w.withdrawal, w.withdrawn = &pb.ParticipateRequest{Concurrency: -1}, make(chan struct{})
	close(w.withdrawn)
	w.receive = func(conn *connection, response *pb.ParticipateResponse) error {
		for _, call := range response.Calls {
			w.dispatch(func() {
				// The number of a call is valid only on the connection on which it has arrived.
				conn.send(&pb.ParticipateRequest{Answers: []*pb.ParticipantAnswer{answer(&w, call, handler)}})
			})
		}
		return nil
	}
	return w.serve(ctx, concurrency)
}

func answer(w *worker[pb.ParticipateResponse], call *pb.ParticipantCall, handler CallHandler) *pb.ParticipantAnswer {
	answer := &pb.ParticipantAnswer{Call: call.Call, Outcome: pb.ParticipantAnswer_FAILED}
	if call.Kind != pb.TransactionKind_SAGA {
		answer.Answer = "the Go client takes part only in sagas: use the Java SDK or HTTP for this branch"
		return answer
	}
	request := Call{
		Saga:        call.Transaction,
		Step:        call.Branch,
		Action:      call.Action,
		IsUndo:      call.Direction == pb.CallDirection_BACKWARD,
		Input:       call.Input,
		Results:     call.Results,
		Attempt:     int(call.Attempt),
		BeganMillis: call.BeganMillis,
	}
	result, err := checkResult(w.call(func(ctx context.Context) ([]byte, error) { return handler(ctx, request) }))
	switch {
	case err == nil:
		answer.Outcome, answer.Result = pb.ParticipantAnswer_SUCCEEDED, result
	case errors.As(err, new(Refusal)):
		answer.Outcome, answer.Answer = pb.ParticipantAnswer_REFUSED, describe(err)
	case err == errNotProcessed:
		answer.Answer = "the program stops"
	default:
		log := w.client.options.Logger
		log.Warn("a step has failed", "saga", call.Transaction, "action", call.Action, "error", err)
		answer.Answer = describe(err)
	}
	return answer
}

func checkResult(result []byte, err error) ([]byte, error) {
	if err == nil && len(result) > resultBytesMax {
		return nil, fmt.Errorf("althing: a step must return at most %d bytes", resultBytesMax)
	}
	return result, err
}

func (s Saga) request() *pb.BeginTransactionRequest {
	request := &pb.BeginTransactionRequest{
		Id:            s.ID,
		Kind:          pb.TransactionKind_SAGA.Enum(),
		Application:   cmp.Or(s.Application, "default"),
		TimeoutMillis: cmp.Or(s.Timeout, time.Minute).Milliseconds(),
	}
	var previous []string
	for _, step := range s.Steps {
		branch := &pb.BranchSpec{Name: step.Name, After: previous, Input: bytes.Clone(step.Input)}
		branch.Forward = &pb.BranchCall{Target: step.Target, Action: step.Action}
		if step.Undo != "" {
			branch.Backward = &pb.BranchCall{Target: step.Target, Action: step.Undo}
		}
		request.Branches = append(request.Branches, branch)
		previous = []string{step.Name}
	}
	return request
}
