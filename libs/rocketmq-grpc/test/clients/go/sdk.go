package main

import (
	"context"
	"strings"
	"time"

	rmq "github.com/apache/rocketmq-clients/golang/v5"
	"github.com/apache/rocketmq-clients/golang/v5/credentials"
)

const requestTimeout = 20 * time.Second

type sdk struct {
	config    rmq.Config
	producers map[string]rmq.Producer
	consumer  rmq.PushConsumer
}

func newSDK(endpoint, user, password string) client {
	login := &credentials.SessionCredentials{AccessKey: user, AccessSecret: password}
	return &sdk{config: rmq.Config{Endpoint: endpoint, Credentials: login}, producers: map[string]rmq.Producer{}}
}

func check(message *rmq.MessageView) rmq.TransactionResolution {
	if string(message.GetBody()) == "rollback" {
		return rmq.ROLLBACK
	}
	return rmq.COMMIT
}

func (s *sdk) producer(topic string) (rmq.Producer, error) {
	if known := s.producers[topic]; known != nil {
		return known, nil
	}
	checker := rmq.WithTransactionChecker(&rmq.TransactionChecker{Check: check})
	producer, err := rmq.NewProducer(&s.config, rmq.WithTopics(topic), checker)
	if err != nil {
		return nil, err
	}
	producer.SetRequestTimeout(requestTimeout)
	s.producers[topic] = producer
	return producer, producer.Start()
}

func (s *sdk) send(topic, kind, body string) error {
	producer, err := s.producer(topic)
	if err != nil {
		return err
	}
	message := &rmq.Message{Topic: topic, Body: []byte(body)}
	message.SetTag("A")
	message.SetKeys("key")
	message.AddProperty("colour", "红")
	switch kind {
	case "FIFO":
		message.SetMessageGroup("one")
	case "DELAY":
		message.SetDelayTimestamp(time.Now().Add(2 * time.Second))
	case "PRIORITY":
		if err := message.SetPriority(1); err != nil {
			return err
		}
	case "TRANSACTION":
		return sendInTransaction(producer, message)
	}
	_, err = producer.Send(context.Background(), message)
	return err
}

func sendInTransaction(producer rmq.Producer, message *rmq.Message) error {
	transaction := producer.BeginTransaction()
	if _, err := producer.SendWithTransaction(context.Background(), message, transaction); err != nil {
		return err
	}
	switch string(message.Body) {
	case "commit":
		return transaction.Commit()
	case "rollback":
		return transaction.RollBack()
	}
	return nil
}

func (s *sdk) consume(topic, mode, expression string) (err error) {
	filter := rmq.NewFilterExpression(expression)
	if mode == "SQL" {
		filter = rmq.NewFilterExpressionWithType(expression, rmq.SQL92)
	}
	listen := func(m *rmq.MessageView) rmq.ConsumerResult {
		if handle(topic, string(m.GetBody()), *m.GetTag(), strings.Join(m.GetKeys(), " "), m.GetProperties()["colour"], m.GetDeliveryAttempt()) {
			return rmq.SUCCESS
		}
		return rmq.FAILURE
	}
	config := s.config
	config.ConsumerGroup = topic
	s.consumer, err = rmq.NewPushConsumer(&config,
		rmq.WithPushAwaitDuration(5*time.Second),
		rmq.WithPushSubscriptionExpressions(map[string]*rmq.FilterExpression{topic: filter}),
		rmq.WithPushMessageListener(&rmq.FuncMessageListener{Consume: listen}))
	if err != nil {
		return err
	}
	// The interface PushConsumer omits this method.
	s.consumer.(interface{ SetRequestTimeout(time.Duration) }).SetRequestTimeout(requestTimeout)
	return s.consumer.Start()
}

func (s *sdk) leave() error {
	return s.consumer.GracefulStop()
}
