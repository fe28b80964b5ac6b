# One image for `serve`, `namesrv`, `broker`, `dev`, `console` and the commands of `rocketmq`.
# docker/compose.yaml starts both servers with users that log in, docker/compose.dev.yaml a local RocketMQ without a login.
# docker/compose.serve.yaml runs everything in one container, and docker/compose.failover.yaml and the chart run a set of three.
FROM node:26-bookworm-slim AS build
WORKDIR /src
COPY . .
RUN node scripts/prepare.mjs pages
# Installs once more, only what the programs need at run time. The builds stay.
RUN npm ci --omit=dev --loglevel=error -w rocketmq-broker -w rocketmq-namesrv -w rocketmq-console -w rocketmq-core -w rocketmq-grpc -w rocketmq-server

FROM node:26-bookworm-slim
# The store, the settings of the name server and the data of `dev` are below the home folder.
ENV NODE_ENV=production HOME=/data
RUN useradd --system --uid 10001 --home-dir /data --create-home rocketmq
WORKDIR /app
# The packages of the workspace are links in node_modules that lead to these folders.
COPY --from=build /src/node_modules node_modules
COPY --from=build /src/libs/rocketmq-core/package.json libs/rocketmq-core/
COPY --from=build /src/libs/rocketmq-core/dist libs/rocketmq-core/dist
COPY --from=build /src/libs/rocketmq-grpc/package.json libs/rocketmq-grpc/
COPY --from=build /src/libs/rocketmq-grpc/dist libs/rocketmq-grpc/dist
COPY --from=build /src/libs/rocketmq-server/package.json libs/rocketmq-server/
COPY --from=build /src/libs/rocketmq-server/dist libs/rocketmq-server/dist
COPY --from=build /src/apps/broker/package.json apps/broker/
COPY --from=build /src/apps/broker/dist apps/broker/dist
COPY --from=build /src/apps/namesrv/package.json apps/namesrv/
COPY --from=build /src/apps/namesrv/dist apps/namesrv/dist
COPY --from=build /src/apps/console/package.json apps/console/
COPY --from=build /src/apps/console/dist apps/console/dist
COPY LICENSE NOTICE ./
COPY docker/entrypoint.sh /usr/local/bin/rocketmq
# As a number, because runAsNonRoot of Kubernetes cannot verify a name.
USER 10001
VOLUME /data
# Name server, controller, broker, its VIP channel, its port for slaves, gRPC, console, health and metrics.
EXPOSE 9876 9878 10911 10909 10912 8081 8082 10915
ENTRYPOINT ["rocketmq"]
CMD ["broker"]
