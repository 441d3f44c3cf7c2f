// Sends eight orders with RocketMQ's gRPC client for Go, and prints each one that a simple consumer gets.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	rocketmq "CLIENT"
	"CLIENT/credentials"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	topic := os.Args[2]
	config := rocketmq.Config{Endpoint: os.Args[1], ConsumerGroup: topic, Credentials: &credentials.SessionCredentials{}}
	producer, err := rocketmq.NewProducer(&config, rocketmq.WithTopics(topic))
	check(err)
	check(producer.Start())
	for number := 0; number < 8; number++ {
		order := &rocketmq.Message{Topic: topic, Body: []byte(fmt.Sprint("order-", number))}
		order.SetTag([]string{"paid", "open"}[number%2])
		_, err = producer.Send(context.Background(), order)
		check(err)
	}

	filters := map[string]*rocketmq.FilterExpression{topic: rocketmq.NewFilterExpression("paid")}
	consumer, err := rocketmq.NewSimpleConsumer(&config, rocketmq.WithSimpleSubscriptionExpressions(filters),
		rocketmq.WithSimpleAwaitDuration(30*time.Second))
	check(err)
	check(consumer.Start())
	for left := 4; left > 0; {
		orders, err := consumer.Receive(context.Background(), 16, time.Minute)
		check(err)
		for _, order := range orders {
			check(consumer.Ack(context.Background(), order))
			fmt.Printf("%s\n", order.GetBody())
			left--
		}
	}
}
