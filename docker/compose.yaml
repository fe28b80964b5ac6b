# A name server and a broker with users and TLS: docs/operations/servers.md.
x-access: &access
  ROCKETMQ_BIND_ADDRESS: 0.0.0.0
  ROCKETMQ_AUTHENTICATION_ENABLED: 'true'
  ROCKETMQ_AUTHORIZATION_ENABLED: 'true'
  ROCKETMQ_INIT_AUTHENTICATION_USER: '{"username":"admin","password":"${ADMIN_PASSWORD:?}"}'
  ROCKETMQ_INNER_CLIENT_AUTHENTICATION_CREDENTIALS: '{"accessKey":"cluster","secretKey":"${CLUSTER_SECRET:?}"}'
  ROCKETMQ_TLS_SERVER_MODE: enforcing
  # PEM text. Paths of mounted files work too, and are renewed without a restart.
  ROCKETMQ_TLS_SERVER_CERT_PATH: ${TLS_CERT:?}
  ROCKETMQ_TLS_SERVER_KEY_PATH: ${TLS_KEY:?}
  ROCKETMQ_TLS_CLIENT_TRUST_CERT_PATH: ${TLS_CERT:?}

services:
  namesrv:
    build: ..
    image: rocketmq-nest
    command: namesrv
    restart: unless-stopped
    environment:
      <<: *access
      # The name server does not know the users of the broker: key-value settings, routes and brokers are readable without a login.
      ROCKETMQ_AUTHENTICATION_WHITELIST: '101,105,106'
      ROCKETMQ_AUTHORIZATION_WHITELIST: '101,105,106'
    ports: ['9876:9876']
    volumes: ['names:/data']
  broker:
    image: rocketmq-nest
    command: broker -n namesrv:9876
    restart: unless-stopped
    depends_on: [namesrv]
    environment:
      <<: *access
      # Where clients outside the containers find the broker.
      ROCKETMQ_BROKER_IP1: ${BROKER_IP:?}
      ROCKETMQ_GRPC_SERVER_PORT: 8081
      ROCKETMQ_BROKER_PROCESSES: ${BROKER_PROCESSES:-1}
    # Each further broker listens 10 ports higher. Add their ports if you run more than four.
    ports: ['10911:10911', '10921:10921', '10931:10931', '10941:10941', '8081:8081']
    volumes: ['store:/data']
    healthcheck:
      test: [CMD, node, -e, "fetch('http://127.0.0.1:10915/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))"]
      interval: 5s
      start_period: 2m

volumes:
  names:
  store:
