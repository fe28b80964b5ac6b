# RocketMQ for production in one container, with users and TLS: docs/operations/servers.md#one-machine.
# MQ is the host name or IP address at which clients reach this machine, and the certificate must contain it. With the files of docs/production.md:
#   MQ=... ADMIN_PASSWORD=... CLUSTER_SECRET=... TLS_CERT=$(cat mq.pem) TLS_KEY=$(cat mq.key) docker compose -f docker/compose.serve.yaml up --build --wait
name: rocketmq

services:
  rocketmq:
    build: ..
    image: rocketmq-nest
    command: serve
    restart: unless-stopped
    stop_grace_period: 15s
    environment:
      ROCKETMQ_BIND_ADDRESS: 0.0.0.0
      ROCKETMQ_BROKER_IP1: ${MQ:?}
      ROCKETMQ_CONSOLE_ADDRESS: 0.0.0.0
      ROCKETMQ_AUTHENTICATION_ENABLED: 'true'
      ROCKETMQ_AUTHORIZATION_ENABLED: 'true'
      ROCKETMQ_INIT_AUTHENTICATION_USER: '{"username":"admin","password":"${ADMIN_PASSWORD:?}"}'
      ROCKETMQ_INNER_CLIENT_AUTHENTICATION_CREDENTIALS: '{"accessKey":"cluster","secretKey":"${CLUSTER_SECRET:?}"}'
      ROCKETMQ_TLS_SERVER_MODE: enforcing
      # PEM text. Paths of mounted files work too, and are renewed without a restart.
      ROCKETMQ_TLS_SERVER_CERT_PATH: ${TLS_CERT:?}
      ROCKETMQ_TLS_SERVER_KEY_PATH: ${TLS_KEY:?}
    # The console speaks plain HTTP, so only this machine can reach it.
    ports: ['9876:9876', '10911:10911', '127.0.0.1:8082:8082']
    volumes: ['serve:/data']
    healthcheck:
      test: [CMD, node, -e, "fetch('http://127.0.0.1:10915/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))"]
      interval: 5s
      start_period: 2m

volumes:
  serve:
