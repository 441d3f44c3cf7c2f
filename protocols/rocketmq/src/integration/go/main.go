// Sends eight orders with RocketMQ's classic client for Go, and prints each one that it consumes.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
	"github.com/apache/rocketmq-client-go/v2/rlog"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	rlog.SetLogLevel("error")
	nameServers, topic := strings.Split(os.Args[1], ";"), os.Args[2]
	sender, err := rocketmq.NewProducer(producer.WithNameServer(nameServers), producer.WithGroupName(topic),
		producer.WithSendMsgTimeout(30*time.Second), producer.WithInstanceName("producer"))
	check(err)
	check(sender.Start())
	for number := 0; number < 8; number++ {
		message := primitive.NewMessage(topic, []byte(fmt.Sprint("order-", number)))
		_, err = sender.SendSync(context.Background(), message.WithTag([]string{"paid", "open"}[number%2]))
		check(err)
	}

	bodies := make(chan []byte)
	receiver, err := rocketmq.NewPushConsumer(consumer.WithNameServer(nameServers), consumer.WithGroupName(topic))
	check(err)
	check(receiver.Subscribe(topic, consumer.MessageSelector{Type: consumer.TAG, Expression: "paid"},
		func(_ context.Context, messages ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
			for _, message := range messages {
				bodies <- message.Body
			}
			return consumer.ConsumeSuccess, nil
		}))
	check(receiver.Start())
	for count := 0; count < 4; count++ {
		fmt.Printf("%s\n", <-bodies)
	}
}
