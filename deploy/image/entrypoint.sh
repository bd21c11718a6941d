#!/bin/sh
# Takes the commands that the images of Redis, Redis Stack, Valkey and Bitnami take: a server with its words, those words
# alone, or any other program. Started as root, a server gets its files in the volume and runs as user 999.
set -euf
here=$(dirname "$(readlink -f "$0")")
# The root of the image is empty, except in tests.
root=${here%/opt/piazza/deploy/image}
typed=$*

case ${1--} in
  -* | *.conf) set -- redis-server "$@" ;;
  redis-stack-server | /opt/bitnami/scripts/redis/run.sh | /opt/bitnami/scripts/valkey/run.sh) shift && set -- redis-server "$@" ;;
  *) if [ -f "$1" ] && [ ! -x "$1" ]; then set -- redis-server "$@"; fi ;;
esac

case ${1##*/} in
  redis-server | valkey-server | piazza-server) ;;
  *) exec "$@" ;;
esac

[ "$(umask)" != 0022 ] || umask 0077
# shellcheck source=deploy/image/other-images.sh
. "$here/other-images.sh"
# The lines go into a file, since every user of the host can read a command line. /dev/shm is writable also in a container
# that is read-only.
if [ -n "$lines" ]; then
  IMAGE_SETTINGS=$(mktemp "${TMPDIR:-/dev/shm}/environment.XXXXXX")
  printf %s "$lines" >"$IMAGE_SETTINGS"
  export IMAGE_SETTINGS
fi
for name in REDIS_ARGS REDIS_EXTRA_FLAGS VALKEY_EXTRA_FLAGS; do
  read_variable $name
  # shellcheck disable=SC2086 # It is a list of words.
  set -- "$@" $value
done
[ "$(id -u)" = 0 ] && [ -z "${SKIP_DROP_PRIVS-}" ] || exec "$@"

# Data of user 1000, as whom the chart and the compose file run, stays with it: so do the secrets that were mounted beside it.
# The same holds for Bitnami's user.
user=999 group=999
[ -z "$bitnami" ] || user=1001 group=0
if [ -d "$data/piazza-server" ] && [ "$(stat -c %u "$data/piazza-server")" = 1000 ]; then user=1000 group=1000; fi

if ! setpriv --reuid "$user" --regid "$group" --clear-groups true 2>/dev/null; then
  echo "the container may not change its user, so the server runs as root: start it with --user $user:$group" >&2
  exec "$@"
fi

give() {
  find "$@" ! -user "$user" -exec chown -h "$user" {} + || echo "not all of $1 could be given to user $user" >&2
}

# A mounted folder may hold anything, so only the folder itself and the files of Redis and Piazza change their owner.
give_data() {
  give "$data/" -maxdepth 0
  set +f
  for path in "$data"/*; do
    case ${path##*/} in
      piazza-server | appendonlydir | *.rdb | *.aof | *.acl | nodes.conf | redis*.conf | valkey*.conf | redis*.log | valkey*.log) give "$path" ;;
      *) for manifest in "$path"/*.aof.manifest; do [ ! -f "$manifest" ] || give "$path"; done ;;
    esac
  done
}

[ -z "$lines" ] || give "$IMAGE_SETTINGS"
[ -n "${SKIP_FIX_PERMS-}" ] || [ ! -d "$data" ] || give_data
exec setpriv --reuid "$user" --regid "$group" --clear-groups --no-new-privs "$@"
