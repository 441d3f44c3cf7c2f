package althing

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"os"
	"sync"
	"time"

	pb "althing.io/sdk/api/althingv1"
)

const (
	// Declaring requests as answered in groups saves the cluster a write for most requests.
	answeredTogether = 10
	// The number of messages already bounds the memory of a consumer.
	unlimitedBytes = 1 << 62
	delayOfGroup   = -1
	// The delay keeps a message that is given back from circling while its conflict or outage lasts.
	notProcessedDelayMillis = 500
)

// Message is a message of a topic. All fields are optional.
type Message struct {
	Body []byte
	ID   string
	// Ordered groups get messages with the same OrderKey one after the other.
	OrderKey   string
	Tag        string
	Properties map[string]string
	// Attempt is 1 plus the failed attempts, so 1 does not prove a first delivery. Publishing ignores it.
	Attempt int

	handle string
}

// Subscription says what a consumer receives. Topic and Group are required.
type Subscription struct {
	Topic string
	// The consumers of one Group divide the messages among themselves.
	Group string
	// Filter names the tags that the whole group receives, such as "paid || cancelled"; by default all.
	Filter string
	// Concurrency is how many handlers run at the same time; by default 1.
	Concurrency int
	// After ProcessingTime, an unfinished message goes to another consumer; by default after 5 minutes.
	ProcessingTime time.Duration
}

func (s Subscription) processingTime() time.Duration { return cmp.Or(s.ProcessingTime, 5*time.Minute) }

// Publish stores messages atomically and once, however often the client has to retry. The topic must exist.
func (c *Client) Publish(ctx context.Context, topic string, messages ...Message) error {
	producer := c.producers.take()
	defer c.producers.release(producer)
	request := publishRequest(topic, messages)
	request.Producer, request.Sequence = producer.name, producer.sequence
	request.AnsweredBelow = producer.sequence - producer.sequence%answeredTogether
	_, err := pb.NewMessagingClient(c.writes()).Publish(ctx, request)
	return err
}

// Consume passes each message to the handler at least once. After an error, a panic or [runtime.Goexit], the
// failure is logged, and the message is delivered again.
//
// Consume blocks until ctx ends, the client is closed, the group is deleted, or the cluster refuses to start the
// consumer, and returns that cause. Running handlers then get 10 s before their context ends too, and one more
// second to return. A message that the stop leaves unfinished loses no attempt.
func (c *Client) Consume(ctx context.Context, from Subscription, handler func(context.Context, Message) error) error {
	return (&consumer{Subscription: from, handler: handler}).consume(ctx, c)
}

// StepHandler handles a message in a transaction. After an error, nothing changes, and the message is delivered again.
type StepHandler func(context.Context, Message, *Tx) error

// Process works like [Client.Consume], but commits the handler's transaction with the acknowledgement, so that it
// takes effect exactly once. The handler itself can run several times, so it should have no other effects.
func (c *Client) Process(ctx context.Context, from Subscription, handler StepHandler) error {
	// A run that begins in the first half of the processing time still ends within it.
	limit, hot := from.processingTime()/2, newHotKeys(from.processingTime())
	step := func(ctx context.Context, message Message) error {
		acknowledgement := &pb.Acknowledgement{Topic: from.Topic, Group: from.Group, Handles: []string{message.handle}}
		var last *Tx
		_, err := c.transact(ctx, limit, hot, func(tx *Tx) error {
			last = tx
			tx.request.Acknowledge = []*pb.Acknowledgement{acknowledgement}
			return handler(ctx, message, tx)
		})
		if err != nil && (last == nil || isFaultOfCluster(last.failure)) {
			return fmt.Errorf("%w: %w", errNotProcessed, err)
		}
		return err
	}
	return (&consumer{Subscription: from, handler: step, commits: true}).consume(ctx, c)
}

// isFaultOfCluster reports whether a conflict or an outage has ended a transaction.
func isFaultOfCluster(failure error) bool {
	for _, kind := range []error{ErrCompacted, ErrConflict, ErrUnavailable, ErrUnknownOutcome} {
		if errors.Is(failure, kind) {
			return true
		}
	}
	return hasReason(failure, "DEADLOCK", "ENDED", "TIMED_OUT")
}

// consumer requests one message for each idle handler.
type consumer struct {
	worker[pb.ConsumeResponse]
	Subscription
	handler func(context.Context, Message) error
	// commits says that a successful handler has acknowledged its message itself.
	commits bool
	// idle is the number of handlers without a message. The mutex requesting guards it.
	idle int
}

func (c *consumer) consume(ctx context.Context, client *Client) error {
	c.idle = cmp.Or(c.Concurrency, 1)
	// With this revision, a later connection fails if the group was deleted, and does not create it again.
	var groupRevision int64
	c.client, c.method = client, pb.Messaging_Consume_FullMethodName
	c.withdrawal, c.withdrawn = &pb.ConsumeRequest{MoreMessages: -1}, make(chan struct{})
	c.first = func() any {
		return &pb.ConsumeRequest{
			Topic:              c.Topic,
			Group:              c.Group,
			Filter:             c.Filter,
			ExpiresAfterMillis: c.processingTime().Milliseconds(),
			GroupRevision:      groupRevision,
			// A message that had to wait for a handler of an earlier connection could expire without having begun.
			MoreMessages: int32(c.idle),
			MoreBytes:    unlimitedBytes,
		}
	}
	c.receive = func(conn *connection, response *pb.ConsumeResponse) error {
		groupRevision = cmp.Or(groupRevision, response.GroupRevision)
		c.requesting.Lock()
		c.idle -= len(response.Messages)
		c.requesting.Unlock()
		for _, received := range response.Messages {
			c.dispatch(func() { c.handle(conn, received) })
		}
		if response.ConfirmedWithdrawals > 0 {
			close(c.withdrawn)
		}
		return nil
	}
	return c.serve(ctx, c.idle)
}

func (c *consumer) handle(conn *connection, received *pb.ReceivedMessage) {
	options := &c.client.options
	err := errNotProcessed
	// After the end of its connection, the message goes to another consumer. Handling it could break the order.
	if conn.open.Err() == nil {
		overdue := time.AfterFunc(c.processingTime(), c.warnOverdue)
		_, err = c.call(func(ctx context.Context) ([]byte, error) { return nil, c.handler(ctx, messageOf(received)) })
		overdue.Stop()
	}
	outcome := pb.Settlement_ACKNOWLEDGED
	settlement := &pb.Settlement{Handles: []string{received.Handle}, Outcome: &outcome}
	switch {
	case err == nil:
	case err == errNotProcessed:
		outcome = pb.Settlement_GIVEN_BACK
	case errors.Is(err, errNotProcessed):
		options.Logger.Warn("a message is given back", "topic", c.Topic, "error", err)
		outcome, settlement.DelayMillis = pb.Settlement_GIVEN_BACK, notProcessedDelayMillis
	default:
		options.Logger.Warn("a message has failed", "topic", c.Topic, "attempt", received.Attempt, "error", err)
		outcome, settlement.DelayMillis, settlement.Error = pb.Settlement_REJECTED, delayOfGroup, describe(err)
		settlement.Consumer = fmt.Sprintf("%s on %s, pid %d", options.Application, c.client.host, os.Getpid())
	}
	if !c.commits || err != nil {
		request := &pb.SettleRequest{Topic: c.Topic, Group: c.Group, Settle: []*pb.Settlement{settlement}}
		if _, err := pb.NewMessagingClient(c.client.reads()).Settle(c.reporting, request); err != nil {
			options.Logger.Warn("a message may be delivered again", "topic", c.Topic, "error", err)
			if errors.Is(err, ErrUnavailable) {
				// The stream can outlast an overload. The message would then be held until it expires.
				conn.send(&pb.ConsumeRequest{Settle: request.Settle})
			}
		}
	}
	c.requesting.Lock()
	defer c.requesting.Unlock()
	c.idle++
	if c.wanted.Err() == nil {
		c.current.Load().send(&pb.ConsumeRequest{MoreMessages: 1})
	}
}

func (c *consumer) warnOverdue() {
	text := "a handler has exceeded its processing time, so its message is delivered again: " +
		"if the handler needs more time, raise Subscription.ProcessingTime"
	c.client.options.Logger.Warn(text, "topic", c.Topic, "processingTime", c.processingTime())
}

func messageOf(received *pb.ReceivedMessage) Message {
	sent := received.Message
	return Message{sent.Body, sent.Id, sent.OrderKey, sent.Tag, sent.Properties, int(received.Attempt), received.Handle}
}

func publishRequest(topic string, messages []Message) *pb.PublishRequest {
	request := &pb.PublishRequest{Topic: topic}
	for _, each := range messages {
		request.Messages = append(request.Messages, &pb.TopicMessage{
			Body:       bytes.Clone(each.Body),
			Id:         each.ID,
			OrderKey:   each.OrderKey,
			Tag:        each.Tag,
			Properties: maps.Clone(each.Properties),
		})
	}
	return request
}

// producers numbers requests, so that the cluster recognises a retry. Each name has one request at a time.
type producers struct {
	mutex sync.Mutex
	idle  []producer
}

type producer struct {
	name     string
	sequence int64
}

func (p *producers) take() producer {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if len(p.idle) == 0 {
		return producer{name: rand.Text()}
	}
	last := p.idle[len(p.idle)-1]
	p.idle = p.idle[:len(p.idle)-1]
	return last
}

func (p *producers) release(used producer) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.idle = append(p.idle, producer{used.name, used.sequence + 1})
}
