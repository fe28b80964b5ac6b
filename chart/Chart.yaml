apiVersion: v2
name: rocketmq
description: A three-node RocketMQ replica set with failover, authentication, TLS and a web console
type: application
version: 0.14.0
appVersion: 0.14.0
# The first release whose StatefulSets label each pod with its index.
kubeVersion: '>=1.28.0-0'
