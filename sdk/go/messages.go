package althing

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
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
)

// Message is a message of a topic. All fields are optional.
type Message struct {
	Body []byte
	ID   string
	// Ordered groups get messages with the same OrderKey one after the other.
	OrderKey   string
	Tag        string
	Properties map[string]string
	// Attempt counts the deliveries to the group, starting at 1. Publishing ignores it.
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

// Consume passes each message to the handler at least once. After an error, the message is delivered again.
//
// Consume blocks until ctx ends, the client is closed, or the cluster refuses to start the consumer, and returns
// that cause. When ctx ends, running handlers get 10 s before their context ends too. Consume waits for them.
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
		_, err := c.transact(ctx, limit, hot, func(tx *Tx) error {
			tx.request.Acknowledge = []*pb.Acknowledgement{acknowledgement}
			return handler(ctx, message, tx)
		})
		return err
	}
	return (&consumer{Subscription: from, handler: step, commits: true}).consume(ctx, c)
}

// consumer requests one message for each idle handler.
type consumer struct {
	worker[pb.ConsumeResponse]
	Subscription
	handler func(context.Context, Message) error
	// commits says that a successful handler has acknowledged its message itself.
	commits bool
}

func (c *consumer) consume(ctx context.Context, client *Client) error {
	concurrency := cmp.Or(c.Concurrency, 1)
	c.client, c.method = client, pb.Messaging_Consume_FullMethodName
	c.withdrawal, c.withdrawn = &pb.ConsumeRequest{MoreMessages: -1}, make(chan struct{})
	c.first = func() any {
		return &pb.ConsumeRequest{
			Topic:              c.Topic,
			Group:              c.Group,
			Filter:             c.Filter,
			ExpiresAfterMillis: c.processingTime().Milliseconds(),
			MoreMessages:       int32(concurrency),
			MoreBytes:          unlimitedBytes,
		}
	}
	c.receive = func(conn *connection, response *pb.ConsumeResponse) error {
		for _, received := range response.Messages {
			c.dispatch(func(ctx context.Context) { c.handle(ctx, conn, received) })
		}
		if response.ConfirmedWithdrawals > 0 {
			close(c.withdrawn)
		}
		return nil
	}
	return c.serve(ctx, concurrency)
}

func (c *consumer) handle(ctx context.Context, conn *connection, received *pb.ReceivedMessage) {
	options := &c.client.options
	outcome := pb.Settlement_ACKNOWLEDGED
	settlement := &pb.Settlement{Handles: []string{received.Handle}, Outcome: &outcome, DelayMillis: delayOfGroup}
	// After the end of its connection, the message goes to another consumer. Handling it could break the order.
	if conn.open.Err() != nil || c.wanted.Err() != nil {
		outcome = pb.Settlement_GIVEN_BACK
	} else if err := c.handler(ctx, messageOf(received)); err != nil {
		options.Logger.Warn("a message has failed", "topic", c.Topic, "attempt", received.Attempt, "error", err)
		outcome = pb.Settlement_REJECTED
		settlement.Error = describe(err)
		settlement.Consumer = fmt.Sprintf("%s on %s, pid %d", options.Application, c.client.host, os.Getpid())
	}
	if !c.commits || outcome != pb.Settlement_ACKNOWLEDGED {
		request := &pb.SettleRequest{Topic: c.Topic, Group: c.Group, Settle: []*pb.Settlement{settlement}}
		if _, err := pb.NewMessagingClient(c.client.reads()).Settle(context.WithoutCancel(ctx), request); err != nil {
			options.Logger.Warn("a message may be delivered again", "topic", c.Topic, "error", err)
		}
	}
	c.requesting.Lock()
	defer c.requesting.Unlock()
	if c.wanted.Err() == nil {
		conn.send(&pb.ConsumeRequest{MoreMessages: 1})
	}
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
