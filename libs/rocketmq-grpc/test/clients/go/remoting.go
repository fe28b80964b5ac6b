package main

import (
	"context"
	"fmt"
	"os"

	"github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
)

// Every producer and consumer needs WithNameServer: without it, the client asks a web address for name servers.
type remoting struct {
	nameServers   primitive.NamesrvAddr
	login         primitive.Credentials
	producer      rocketmq.Producer
	transactional rocketmq.TransactionProducer
	consumer      rocketmq.PushConsumer
}

func newRemoting(nameServer, user, password string) client {
	return &remoting{nameServers: []string{nameServer}, login: primitive.Credentials{AccessKey: user, SecretKey: password}}
}

func instance(group string) string {
	return fmt.Sprint(group, "-", os.Getpid())
}

func (r *remoting) producerOptions(group string) []producer.Option {
	return []producer.Option{
		producer.WithNameServer(r.nameServers), producer.WithCredentials(r.login), producer.WithGroupName(group),
		producer.WithInstanceName(instance(group)), producer.WithQueueSelector(producer.NewHashQueueSelector()),
		producer.WithSendMsgTimeout(requestTimeout),
	}
}

func (r *remoting) ExecuteLocalTransaction(message *primitive.Message) primitive.LocalTransactionState {
	switch string(message.Body) {
	case "commit":
		return primitive.CommitMessageState
	case "rollback":
		return primitive.RollbackMessageState
	}
	return primitive.UnknowState
}

func (r *remoting) CheckLocalTransaction(message *primitive.MessageExt) primitive.LocalTransactionState {
	if string(message.Body) == "rollback" {
		return primitive.RollbackMessageState
	}
	return primitive.CommitMessageState
}

func (r *remoting) send(topic, kind, body string) (err error) {
	message := primitive.NewMessage(topic, []byte(body)).WithTag("A").WithKeys([]string{"key"})
	message.WithProperty("colour", "红")
	switch kind {
	case "FIFO":
		message.WithShardingKey("one")
	case "DELAY":
		message.WithDelayTimeLevel(1)
	case "TRANSACTION":
		return r.sendInTransaction(message)
	}
	if r.producer == nil {
		if r.producer, err = started(rocketmq.NewProducer(r.producerOptions("plain")...)); err != nil {
			return err
		}
	}
	_, err = r.producer.SendSync(context.Background(), message)
	return err
}

func (r *remoting) sendInTransaction(message *primitive.Message) (err error) {
	if r.transactional == nil {
		if r.transactional, err = started(rocketmq.NewTransactionProducer(r, r.producerOptions("transactional")...)); err != nil {
			return err
		}
	}
	_, err = r.transactional.SendMessageInTransaction(context.Background(), message)
	return err
}

func started[T interface{ Start() error }](made T, err error) (T, error) {
	if err != nil {
		return made, err
	}
	return made, made.Start()
}

func (r *remoting) consume(topic, mode, expression string) (err error) {
	r.consumer, err = rocketmq.NewPushConsumer(
		consumer.WithNameServer(r.nameServers), consumer.WithCredentials(r.login), consumer.WithGroupName(topic),
		consumer.WithInstance(instance(topic)), consumer.WithConsumeFromWhere(consumer.ConsumeFromFirstOffset),
		consumer.WithConsumerOrder(mode == "FIFO"), consumer.WithMaxReconsumeTimes(1))
	if err != nil {
		return err
	}
	selector := consumer.MessageSelector{Type: consumer.TAG, Expression: expression}
	if mode == "SQL" {
		selector.Type = consumer.SQL92
	}
	listen := func(_ context.Context, messages ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
		m := messages[0]
		if handle(topic, string(m.Body), m.GetTags(), m.GetKeys(), m.GetProperty("colour"), m.ReconsumeTimes+1) {
			return consumer.ConsumeSuccess, nil
		}
		return consumer.ConsumeRetryLater, nil
	}
	if err = r.consumer.Subscribe(topic, selector, listen); err != nil {
		return err
	}
	return r.consumer.Start()
}

func (r *remoting) leave() error {
	return r.consumer.Shutdown()
}
