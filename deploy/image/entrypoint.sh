#!/bin/sh
# Takes the commands that the images of Redis and Valkey take: a server with its words, those words alone, or any other program.
# Started as root, a server gets the volume and runs as user 999.
set -eu
data=${PIAZZA_DIR:-/data}

case ${1--} in
  -* | *.conf) set -- redis-server "$@" ;;
  *) if [ -f "$1" ] && [ ! -x "$1" ]; then set -- redis-server "$@"; fi ;;
esac

case ${1##*/} in
  redis-server | valkey-server | piazza-server) ;;
  *) exec "$@" ;;
esac

[ "$(umask)" != 0022 ] || umask 0077
set -f
# shellcheck disable=SC2086 # It is a list of words.
set -- "$@" ${VALKEY_EXTRA_FLAGS-}
[ "$(id -u)" = 0 ] || exec "$@"

# Data of user 1000, as whom the chart and the compose file run, stays with it: so do the secrets that were mounted beside it.
user=999
if [ -d "$data/piazza-server" ] && [ "$(stat -c %u "$data/piazza-server")" = 1000 ]; then user=1000; fi

if ! setpriv --reuid "$user" --regid "$user" --clear-groups true 2>/dev/null; then
  echo "the container may not change its user, so the server runs as root: start it with --user $user:$user" >&2
  exec "$@"
fi
if [ -d "$data" ]; then
  find "$data/" ! -user "$user" -exec chown -h "$user" {} + || echo "not all of $data could be given to user $user" >&2
fi
exec setpriv --reuid "$user" --regid "$user" --clear-groups --no-new-privs "$@"
