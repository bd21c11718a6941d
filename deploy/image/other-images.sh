# shellcheck shell=sh
# Part of entrypoint.sh: translates the variables and files of the images of Redis, Redis Stack, Valkey and Bitnami into
# lines of a redis.conf (`lines`), and finds the data directory (`data`). What cannot be followed stops the container.
# The variables that are not read here only tune Redis, or describe the master of a replica, which is refused.

lines=
refuse() { echo "$1" >&2 && exit 2; }

# Every byte of a value is escaped, so that no character in a password or path has a meaning.
directive() {
  lines=$lines$1
  shift
  for word; do lines="$lines \"$(printf %s "$word" | od -An -v -tx1 | tr -d '\n' | sed 's/ /\\x/g')\""; done
  lines="$lines
"
}

# Sets `value` to the variable $1, or to the content of the file that $1_FILE names.
read_variable() {
  eval "value=\${$1-} file=\${$1_FILE-}"
  [ -z "$file" ] || value=$(cat "$file") || refuse "$1_FILE: $file cannot be read"
  case $1 in *_PASSWORD) [ -z "$file" ] || [ -n "$value" ] || refuse "$1_FILE: $file is empty" ;; esac
}

# Whether REDIS_$1 or VALKEY_$1 is set. If so, `name` says which, and `value` is its value.
has() {
  read_variable "REDIS_$1"
  name=REDIS_$1 first=$value
  read_variable "VALKEY_$1"
  [ -z "$first" ] || [ "${value:-$first}" = "$first" ] || refuse "REDIS_$1 and VALKEY_$1 differ: remove one"
  if [ -n "$first" ]; then value=$first; else name=VALKEY_$1; fi
  [ -n "$value" ]
}

is_yes() { case $value in 1 | [Yy][Ee][Ss] | [Tt][Rr][Uu][Ee]) ;; *) false ;; esac; }
follow() { if has "$1"; then directive "$2" "$value"; fi; }

# A file that the command names is not read twice, which would repeat its users and renamed commands.
include() { case " $typed " in *" $1 "*) ;; *) [ ! -e "$1" ] || directive include "$1" ;; esac; }

# Sets `data`, and `bitnami` to the flavour whose volume is mounted.
find_data() {
  data=$root/data bitnami=
  case $typed in redis-stack-server*) [ ! -d "$root/var/lib/redis-stack" ] || data=$root/var/lib/redis-stack ;; esac
  if [ -d "$root/bitnami/valkey" ]; then bitnami=valkey; elif [ -d "$root/bitnami" ]; then bitnami=redis; fi
  [ -z "$bitnami" ] || data=$root/bitnami/$bitnami/data
  if has DATA_DIR; then data=$value; fi
  if [ -n "${PIAZZA_DIR-}" ]; then
    data=$PIAZZA_DIR
  elif [ "$data" != "$root/data" ]; then
    if [ -d "$root/data/piazza-server" ] && [ ! -d "$data/piazza-server" ]; then
      refuse "the data is in /data, but REDIS_DATA_DIR, VALKEY_DATA_DIR or a volume names $data: set PIAZZA_DIR to the right one"
    fi
    (umask 0022 && mkdir -p "$data")
  fi
}

follow_tls() {
  has TLS_ENABLED && is_yes || return 0
  port=6379 tls_port=6379
  if has PORT_NUMBER; then port=$value; fi
  if has TLS_PORT_NUMBER || has TLS_PORT; then tls_port=$value; fi
  [ "$port" != "$tls_port" ] || directive port 0
  directive tls-port "$tls_port"
  follow TLS_CERT_FILE tls-cert-file
  follow TLS_KEY_FILE tls-key-file
  follow TLS_KEY_FILE_PASS tls-key-file-pass
  follow TLS_AUTH_CLIENTS tls-auth-clients
  if has TLS_CA_FILE; then
    directive tls-ca-cert-file "$value"
  elif has TLS_CA_DIR; then
    refuse "$name: not supported: join the certificates into one file, and name it with ${name%DIR}FILE"
  fi
}

follow_access() {
  if [ -n "${PIAZZA_PASSWORD-}${PIAZZA_PASSWORD_FILE-}${PIAZZA_USERS_FILE-}" ]; then
    if has ACLFILE; then refuse "$name cannot be combined with PIAZZA_PASSWORD or PIAZZA_USERS_FILE"; fi
    if has PASSWORD; then echo "$name is overruled by PIAZZA_PASSWORD or PIAZZA_USERS_FILE" >&2; fi
  elif has PASSWORD; then
    echo "clients need the password in $name or ${name}_FILE, unless a file or an option sets another: the official images ignore these variables" >&2
    directive requirepass "$value"
  else
    read_variable ALLOW_EMPTY_PASSWORD
    [ -z "$bitnami$value" ] || is_yes || refuse 'there is no password in the variables: set REDIS_PASSWORD, or ALLOW_EMPTY_PASSWORD=yes'
  fi
  follow ACLFILE aclfile
  if has ALLOW_REMOTE_CONNECTIONS && ! is_yes; then directive bind 127.0.0.1 -::1; fi
}

follow_disabled_commands() {
  if has DISABLE_COMMANDS; then
    for command in $(echo "$value" | tr 'a-z, ' 'A-Z\n\n' | sort -u); do
      # A command can be renamed only once.
      grep -Eiqs "^[[:space:]]*rename-command[[:space:]]+[\"']?${command}[\"'[:space:]]" \
        "$root"/opt/bitnami/redis/mounted-etc/redis.conf "$root"/opt/bitnami/valkey/mounted-etc/valkey.conf ||
        directive rename-command "$command" ''
    done
  fi
}

follow_persistence() {
  if has AOF_ENABLED; then directive appendonly "$value"; elif [ -n "$bitnami" ]; then directive appendonly yes; fi
  if has RDB_POLICY; then
    for point in $value; do directive save "${point%#*}" "${point#*#}"; done
  elif has RDB_POLICY_DISABLED && is_yes; then
    directive save ''
  fi
}

follow_bitnami() {
  servers='for several machines, give each the same PIAZZA_SERVERS'
  if has NODES; then refuse "$name: not supported: $servers"; fi
  if has MASTER_SET || has PRIMARY_SET; then refuse "$name: not supported: every Piazza is a Sentinel already"; fi
  before=$lines
  for flavour in redis valkey; do include "$root/opt/bitnami/$flavour/mounted-etc/$flavour.conf"; done
  # As in Bitnami's images, a file in mounted-etc replaces the variables. But those of access hold unless it overrides them.
  if [ "$lines" != "$before" ]; then
    mounted=${lines#"$before"} lines=$before
    follow_access
    follow_disabled_commands
    lines=$lines$mounted
    return 0
  fi
  if has REPLICATION_MODE && [ "$value" != master ] && [ "$value" != primary ]; then
    refuse "$name=$value: not supported: $servers"
  fi
  for flavour in redis valkey; do include "$root/opt/bitnami/$flavour/etc/$flavour.conf"; done
  follow PORT_NUMBER port
  follow_tls
  follow_access
  follow_disabled_commands
  follow_persistence
  if has OVERRIDES_FILE; then
    directive include "$value"
  else
    for flavour in redis valkey; do include "$root/opt/bitnami/$flavour/mounted-etc/overrides.conf"; done
  fi
}

# shellcheck disable=SC2086 # The variables are lists of words.
follow_modules() {
  for name in REDISBLOOM_ARGS REDISTIMESERIES_ARGS REDISGEARS_ARGS; do
    read_variable $name
    [ -z "$value" ] || refuse "$name: not supported: Piazza lacks these settings. Remove the variable if no client needs them"
  done
  [ -z "${REDISEARCH_ARGS-}" ] || directive loadmodule redisearch.so $REDISEARCH_ARGS
  [ -z "${REDISJSON_ARGS-}" ] || directive loadmodule rejson.so $REDISJSON_ARGS
  # The images of Redis 8 and of Valkey with modules load all files in these folders.
  set +f
  for module in "$root"/usr/local/lib/redis/modules/*.so "$root"/usr/lib/valkey/*.so; do
    [ -e "$module" ] || continue
    case ${module##*/} in
      redisearch.so | rejson.so | redisbloom.so | redistimeseries.so | libsearch.so | libjson.so | libvalkey_bloom.so) ;;
      *) refuse "$module: not supported: Piazza has only the modules for JSON, search, time series and Bloom filters" ;;
    esac
  done
  set -f
}

find_data
include "$root/opt/redis-stack/etc/redis-stack.conf"
include "$root/redis-stack.conf"
# Redis Stack overrules these two lines of its file.
[ -z "$lines" ] || { directive protected-mode no && directive dir "$data"; }
follow_bitnami
follow_modules
if has DATA_DIR || [ "$data" != "${PIAZZA_DIR:-$root/data}" ]; then directive dir "$data"; fi
[ -z "$lines" ] || directive daemonize no
