#!/usr/bin/env bash
# Builds deploy/Dockerfile without an engine and without a registry of images, as root. The base image is a stand-in: the tools of
# this Debian, and the Node that is installed in NODE_PREFIX (with bin/node and bin/npm, as conda-forge's `nodejs` is).
#
#   test/deploy/image.sh NODE_PREFIX      makes the image `piazza`, for pods.ts
set -euo pipefail
prefix=$(realpath "$1")
cd "$(dirname "$0")/../.."
export STORAGE_DRIVER=vfs BUILDAH_ISOLATION=chroot

base=$(buildah from scratch)
trap 'buildah rm "$base" >/dev/null' EXIT
root=$(buildah mount "$base")
mkdir -p "$root"/{usr/{bin,lib,lib64,local},etc,root} && mkdir -m 1777 "$root/tmp"
for folder in bin lib lib64; do ln -s "usr/$folder" "$root/$folder"; done
tools=(/usr/bin/{sh,env,ln,chmod,chown,mkdir,mv,rm,ls,tail,head,xargs,date,sleep,base64,id,stat,find,true,setpriv,readlink,dirname,redis-cli})
libraries=$(ldd "${tools[@]}" "$prefix/bin/node" | grep -o '\s/\(usr/\)\?lib\S*' | sort -u)
# shellcheck disable=SC2086 # The names have no blanks.
cp -L --parents "${tools[@]}" $libraries /usr/lib/*/librt.so.1 /etc/ssl/certs/ca-certificates.crt "$root"
cp -a "$prefix"/{bin,lib} "$root/usr/local"
printf 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n' >"$root/etc/passwd"
printf 'registry=%s\ncafile=/etc/ssl/certs/ca-certificates.crt\naudit=false\n' "$(npm config get registry)" >"$root/root/.npmrc"
buildah config --env PATH=/usr/local/bin:/usr/bin "$base"
buildah commit --quiet "$base" piazza-base

# The format of Docker, because that of OCI has no health check.
buildah bud --format docker --pull-never --build-arg BASE=localhost/piazza-base -f deploy/Dockerfile -t piazza .
