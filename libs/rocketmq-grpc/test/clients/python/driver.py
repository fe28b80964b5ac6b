"""Drives the Python SDK by the commands that ../driver.ts describes."""
import sys
import time

from rocketmq import (ClientConfiguration, ConsumeResult, Credentials, FilterExpression, Message, MessageListener,
                      Producer, PushConsumer, TransactionChecker, TransactionResolution)
from rocketmq.grpc_protocol import FilterType


def say(*words):
    # One write, because listeners run in several threads.
    sys.stdout.write(" ".join(map(str, words)) + "\n")
    sys.stdout.flush()


class Checker(TransactionChecker):
    def check(self, message):
        return TransactionResolution.ROLLBACK if message.body == b"rollback" else TransactionResolution.COMMIT


class Listener(MessageListener):
    def __init__(self, topic):
        self.topic = topic

    def consume(self, message):
        body = message.body.decode()
        say(self.topic, body, message.tag, *message.keys, message.properties.get("colour"))
        fails = body == "fail-always" or (body == "fail-once" and message.delivery_attempt == 1)
        return ConsumeResult.FAILURE if fails else ConsumeResult.SUCCESS


class Driver:
    def __init__(self, endpoint, user, password):
        self.config = ClientConfiguration(endpoint, Credentials(user, password), request_timeout=20)
        self.producers = {}
        self.consumer = None

    def producer(self, topic):
        if topic not in self.producers:
            producer = Producer(self.config, (topic,), Checker())
            producer.startup()
            self.producers[topic] = producer
        return self.producers[topic]

    def send(self, topic, kind, body):
        producer = self.producer(topic)
        message = Message()
        message.topic, message.body, message.tag, message.keys = topic, body.encode(), "A", "key"
        message.add_property("colour", "红")
        if kind == "FIFO":
            message.message_group = "one"
        elif kind == "DELAY":
            message.delivery_timestamp = int(time.time()) + 3
        elif kind == "PRIORITY":
            message.priority = 1
        transaction = producer.begin_transaction() if kind == "TRANSACTION" else None
        producer.send(message, transaction)
        if body == "commit":
            transaction.commit()
        elif body == "rollback":
            transaction.rollback()

    def consume(self, topic, mode, expression):
        selector = FilterExpression(expression, FilterType.SQL if mode == "SQL" else FilterType.TAG)
        self.consumer = PushConsumer(self.config, topic, Listener(topic), {topic: selector})
        self.consumer.startup()

    def leave(self):
        self.consumer.shutdown()


driver = Driver(*sys.argv[1:])
for line in sys.stdin:
    command, *arguments = line.split()
    try:
        getattr(driver, command)(*arguments)
        say("result ok")
    except Exception as error:
        say("result", repr(error), error)
