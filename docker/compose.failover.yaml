# A replica set of three with fail-over, users, TLS and the console: docs/operations/helm-and-compose.md.
name: rocketmq-failover

x-container: &container
  image: rocketmq-nest
  # The service broker-0 builds it.
  pull_policy: never
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]

x-replica: &replica
  <<: *container
  command: broker
  stop_grace_period: 30s
  healthcheck:
    test: [CMD, node, -e, "fetch('http://127.0.0.1:10915/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))"]
    interval: 5s
    start_period: 2m

x-client: &client
  NAMESRV_ADDR: broker-0:9876;broker-1:9876;broker-2:9876
  ROCKETMQ_TLS_CA: ${TLS_CERT:?}

x-settings: &settings
  <<: *client
  # For `docker compose exec broker-0 rocketmq <command>`.
  ROCKETMQ_ACCESS_KEY: admin
  ROCKETMQ_SECRET_KEY: ${ADMIN_PASSWORD:?}

  ROCKETMQ_BROKER_NAME: broker-a
  # Where clients outside the containers find the brokers, which therefore need different ports.
  ROCKETMQ_BROKER_IP1: ${BROKER_IP:?}
  ROCKETMQ_BIND_ADDRESS: 0.0.0.0
  ROCKETMQ_MANAGEMENT_ADDRESS: 0.0.0.0
  ROCKETMQ_ENABLE_CONTROLLER_MODE: 'true'
  ROCKETMQ_CONTROLLER_ADDR: broker-0:9878;broker-1:9878;broker-2:9878

  ROCKETMQ_AUTHENTICATION_ENABLED: 'true'
  ROCKETMQ_AUTHORIZATION_ENABLED: 'true'
  ROCKETMQ_INIT_AUTHENTICATION_USER: '{"username":"admin","password":"${ADMIN_PASSWORD:?}"}'
  ROCKETMQ_INNER_CLIENT_AUTHENTICATION_CREDENTIALS: '{"accessKey":"cluster","secretKey":"${CLUSTER_SECRET:?}"}'
  ROCKETMQ_INNER_CLIENT_ALTERNATE_SECRET_KEY: ${ALTERNATE_CLUSTER_SECRET:-}

  # PEM text. Paths of mounted files work too, and are renewed without a restart.
  ROCKETMQ_TLS_SERVER_CERT_PATH: ${TLS_CERT:?}
  ROCKETMQ_TLS_SERVER_KEY_PATH: ${TLS_KEY:?}
  ROCKETMQ_TLS_SERVER_TRUST_CERT_PATH: ${TLS_CERT:?}
  ROCKETMQ_TLS_CLIENT_CERT_PATH: ${TLS_CERT:?}
  ROCKETMQ_TLS_CLIENT_KEY_PATH: ${TLS_KEY:?}
  ROCKETMQ_TLS_CLIENT_TRUST_CERT_PATH: ${TLS_CERT:?}
  ROCKETMQ_TLS_SERVER_MODE: enforcing
  ROCKETMQ_HA_TLS_ENABLE: 'true'

  ROCKETMQ_ENABLE_INNER_NAMESRV: 'true'
  ROCKETMQ_INNER_NAMESRV_KV_CONFIG_PATH: /data/namesrv/kvConfig.json
  # A name server does not know the users of the brokers, so routes are readable without a login.
  ROCKETMQ_INNER_NAMESRV_AUTHENTICATION_WHITELIST: '101,105,106'
  ROCKETMQ_INNER_NAMESRV_AUTHORIZATION_WHITELIST: '101,105,106'
  ROCKETMQ_INNER_NAMESRV_ENABLE_CONTROLLER_IN_NAMESRV: 'true'
  ROCKETMQ_INNER_NAMESRV_CONTROLLER_DLEGER_PEERS: n0-broker-0:9878;n1-broker-1:9878;n2-broker-2:9878
  ROCKETMQ_INNER_NAMESRV_CONTROLLER_STORE_PATH: /data/controller

services:
  broker-0:
    <<: *replica
    build: ..
    environment:
      <<: *settings
      ROCKETMQ_BROKER_IP2: broker-0
      ROCKETMQ_LISTEN_PORT: 10911
      ROCKETMQ_GRPC_SERVER_PORT: 8081
      ROCKETMQ_INNER_NAMESRV_CONTROLLER_DLEGER_SELF_ID: n0
    ports: ['9876:9876', '10911:10911', '8081:8081']
    volumes: ['broker-0:/data']
  broker-1:
    <<: *replica
    environment:
      <<: *settings
      ROCKETMQ_BROKER_IP2: broker-1
      ROCKETMQ_LISTEN_PORT: 10921
      ROCKETMQ_GRPC_SERVER_PORT: 8091
      ROCKETMQ_INNER_NAMESRV_CONTROLLER_DLEGER_SELF_ID: n1
    ports: ['9886:9876', '10921:10921', '8091:8091']
    volumes: ['broker-1:/data']
  broker-2:
    <<: *replica
    environment:
      <<: *settings
      ROCKETMQ_BROKER_IP2: broker-2
      ROCKETMQ_LISTEN_PORT: 10931
      ROCKETMQ_GRPC_SERVER_PORT: 8101
      ROCKETMQ_INNER_NAMESRV_CONTROLLER_DLEGER_SELF_ID: n2
    ports: ['9896:9876', '10931:10931', '8101:8101']
    volumes: ['broker-2:/data']
  console:
    <<: *container
    command: console --host 0.0.0.0
    environment: *client
    # It speaks plain HTTP, and viewers send their passwords.
    ports: ['127.0.0.1:8082:8082']
    healthcheck:
      test: [CMD, node, -e, "fetch('http://127.0.0.1:8082/').then(({ ok }) => process.exit(ok ? 0 : 1))"]
      interval: 5s
      start_period: 30s

volumes:
  broker-0:
  broker-1:
  broker-2:
