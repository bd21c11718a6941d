#!/usr/bin/env bash
# Makes what the guest takes from the checkout. The guest reaches no registry, so npm fetches everything here.
#
#   product.sh SYSTEM FOLDER
#
# SYSTEM is the folder of system.sh. FOLDER gets the package for arm64 in `arm64`, and `local.img`, the guest's /usr/local. That
# has the installed package, the checkout in `src/piazza`, and the stand-in for the image's base, with npm's cache.
set -euo pipefail
system=$(realpath "$1") folder=$(realpath "$2")
cd "$(dirname "$0")/../../.."
export PATH=$system/local/bin:$PATH npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false

rm -rf "${folder:?}"/{local,build,npm,arm64,local.img}
cp -al "$system/local" "$folder"
mkdir -p "$folder"/{local/src/piazza,npm/root,arm64}
git ls-files -z | xargs -0 cp --parents --target-directory "$folder/local/src/piazza"
cd "$folder"
cp -a local/src/piazza build

(cd build && npm ci --ignore-scripts --cache ../npm/root/.npm && npm pack --loglevel warn)
npm install --global --prefix local ./build/piazza-*.tgz
npm install --prefix arm64 --cpu arm64 --os linux --libc glibc --ignore-scripts ./build/piazza-*.tgz

printf 'registry=%s\noffline=true\naudit=false\nupdate-notifier=false\n' "$(npm config get registry)" >npm/root/.npmrc
tar --create --file local/src/base.tar --directory "$system/base" . --directory "$folder/npm" ./root/.npm ./root/.npmrc
mke2fs -q -t ext4 -d local local.img 4G
rm -r local build npm
