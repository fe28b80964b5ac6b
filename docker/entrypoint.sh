#!/bin/sh
# rocketmq serve|broker|namesrv|dev|console|<command> [arguments]
set -eu
[ $# -gt 0 ] || set -- broker
# Node takes the place of the shell, so that the signals of `docker stop` arrive.
case $1 in
  # As `npm run broker`: docs/operations/servers.md.
  broker) shift && exec node --initial-old-space-size=128 /app/apps/broker/dist/main.js "$@" ;;
  serve) exec node --initial-old-space-size=128 /app/apps/console/dist/cli/main.js "$@" ;;
  namesrv) shift && exec node /app/apps/namesrv/dist/main.js "$@" ;;
  *) exec node /app/apps/console/dist/cli/main.js "$@" ;;
esac
