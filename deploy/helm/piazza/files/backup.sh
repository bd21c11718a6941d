# Adds a backup to this folder, and keeps the newest $1. Older ones go earlier only to make room, and the newest never does.
# The other arguments go to piazza-client backup.
set -e
keep=$1
shift

free() { echo $(($(stat -f -c '%a * %S' .))); }

# Where snapshots keep the space of a file, removing more would not help. So none goes after that, until a backup has succeeded.
remove_oldest() {
  set -- 20*.rdb
  if [ $# -le 1 ] || [ -e .freed-nothing ]; then
    echo "no room for the next backup: enlarge the volume"
    return 1
  fi
  expected=$(($(free) + $(stat -c %s "$1") / 2))
  rm -- "$1" || return 1
  echo "removed $1 to make room: enlarge the volume to keep $keep backups"
  # Some file systems free the space later.
  [ "$(free)" -ge "$expected" ] || sleep 40
  [ "$(free)" -ge "$expected" ] || touch .freed-nothing
}

rm -f new.rdb new.rdb.tmp
for newest in 20*.rdb; do :; done
if [ -f "$newest" ]; then
  while [ "$(free)" -lt "$(stat -c %s "$newest")" ] && remove_oldest; do :; done
fi
until said=$(piazza-client backup new.rdb "$@" 2>&1); do
  echo "$said"
  case $said in *ENOSPC* | *'no space left'*) remove_oldest || exit 1 ;; *) exit 1 ;; esac
done
echo "$said"
piazza-client restore --check new.rdb
mv new.rdb "$(date -u +%Y-%m-%dT%H%M%SZ).rdb"
rm -f .freed-nothing
ls -r 20*.rdb | tail -n +$((keep + 1)) | xargs -r rm --
