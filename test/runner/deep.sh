#!/bin/sh
# `npm run test:deep`: runs the deep tier on a copy of the built tree, so that work can go on beside it.
#
# The copy is .deep/tree. The files that .deep/passed.json has for the same source are left out. Delete .deep to begin anew.
set -eu
home=$PWD

mkdir -p .deep
exec 9>>.deep/lock
flock --nonblock 9 || { echo "The deep tier is running already. To stop it: kill $(cat .deep/lock)" >&2 && exit 2; }
echo $$ >.deep/lock

rm -rf .deep/tree
# Some tests build earlier releases from the history.
git clone --quiet --shared --no-checkout . .deep/tree
# git also lists the files that were deleted since the last commit.
git ls-files -z --cached --others --exclude-standard |
  tar --create --null --files-from - --ignore-failed-read --warning=no-failed-read | tar --extract --directory .deep/tree
cp --archive dist .deep/tree
# npm replaces the files of packages, and never writes into them.
cp --archive --link node_modules .deep/tree

cd .deep/tree
git reset --quiet
# The passes must be of the copied source, even if that is newer than the build.
npm run --silent build
TEST_CHECKOUT=$home exec node --import tsx test/runner/run.ts --passes "$home/.deep/passed.json" "$@"
