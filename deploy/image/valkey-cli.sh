#!/bin/sh
# For health checks that were written for the image of Valkey.
[ -z "${VALKEYCLI_AUTH-}" ] || export REDISCLI_AUTH="$VALKEYCLI_AUTH"
exec redis-cli "$@"
