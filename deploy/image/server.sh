#!/bin/sh
# `redis-server`, `valkey-server` and `piazza-server` in the image: the server, with defaults.conf below all that it is told.
set -eu
here=$(dirname "$(readlink -f "$0")")

case ${1--} in
  -) [ $# -eq 0 ] || { shift && set -- "$@" -; } ;;
  -*) ;;
  /*) set -- --include "$@" ;;
  *) file=$PWD/$1 && shift && set -- --include "$file" "$@" ;;
esac
# entrypoint.sh has put the variables of other images into this file.
[ -z "${IMAGE_SETTINGS-}" ] || set -- --include "$IMAGE_SETTINGS" "$@"
exec "$here/../../dist/server/main.js" "$here/defaults.conf" "$@"
