# Adds a backup to this folder, and keeps the newest $1. Older ones go earlier only to make room, and the newest never does.
set -e
keep=$1

# Where snapshots keep the space of a file, removing more would not help. So it counts what it has removed since the last backup.
removed=0
for mark in .removed-*; do [ ! -e "$mark" ] || removed=${mark#.removed-}; done
before=$removed
remove_oldest() {
  set -- 20*.rdb
  [ $# -gt 1 ] && [ "$removed" -le "$((2 * size))" ] && removed=$((removed + $(stat -c %s "$1"))) && rm -- "$1" &&
    rm -f .removed-* && : >".removed-$removed" && echo "removed $1 to make room: enlarge the volume to keep $keep backups"
}

rm -f new.rdb new.rdb.tmp
for newest in 20*.rdb; do :; done
size=0
[ ! -f "$newest" ] || size=$(stat -c %s "$newest")
free=$(($(stat -f -c '%a * %S' .)))
while [ $((free + removed - before)) -lt "$size" ] && remove_oldest; do :; done
until said=$(piazza-client backup new.rdb 2>&1); do
  echo "$said"
  case $said in *ENOSPC* | *'no space left'*) remove_oldest || exit 1 ;; *) exit 1 ;; esac
done
echo "$said"
piazza-client restore --check new.rdb
mv new.rdb "$(date -u +%Y-%m-%dT%H%M%SZ).rdb"
rm -f .removed-*
ls -r 20*.rdb | tail -n +$((keep + 1)) | xargs -r rm --
