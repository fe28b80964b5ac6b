// Starts the embedded broker with its gateway as CommonJS, and prints the status of a heartbeat over TLS, or why there is no gateway.
require('reflect-metadata');
const { connect } = require('node:http2');
const { Logger } = require('@nestjs/common');
const { EmbeddedRocketMQ } = require('nest-rocketmq/embedded');

async function heartbeat() {
  Logger.overrideLogger(false);
  const embedded = await EmbeddedRocketMQ.start({ dataDir: 'data-of-gateway', namesrvPort: 0, brokerPort: 0, grpc: { grpcServerPort: 0 } });
  const session = connect(`https://${embedded.grpcEndpoint}`, { rejectUnauthorized: false });
  const path = '/apache.rocketmq.v2.MessagingService/Heartbeat';
  const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', 'x-mq-client-id': 'check' });
  const response = Buffer.concat(await stream.end(Buffer.alloc(5)).toArray());
  await embedded.onApplicationShutdown();
  return response.toString().slice(-2);
}

heartbeat().then(console.log, (error) => console.log(error.message));
