# A whole RocketMQ without a login, for clients on this machine: docs/dev.md.
name: rocketmq-dev

services:
  rocketmq:
    build: ..
    image: rocketmq-nest
    command: dev --host 0.0.0.0 --allowAnonymous --advertisedHost 127.0.0.1 --grpcPort 8081
    ports:
      [
        '127.0.0.1:9876:9876',
        '127.0.0.1:10911:10911',
        '127.0.0.1:10909:10909',
        '127.0.0.1:8081:8081',
        '127.0.0.1:8082:8082',
        '127.0.0.1:10915:10915',
      ]
    volumes: ['dev:/data']
    healthcheck:
      test: [CMD, node, -e, "fetch('http://127.0.0.1:10915/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))"]
      interval: 2s
      start_period: 30s

volumes:
  dev:
