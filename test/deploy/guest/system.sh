#!/usr/bin/env bash
# Makes what the guest takes from Debian and conda-forge, and what does not depend on the checkout. No daemon starts on the host.
#
#   system.sh FOLDER
#
# FOLDER gets `vmlinuz`, `initrd` and `system.img` to boot from, the programs for /usr/local in `local`, those of the control
# plane in `host`, the stand-in for the image's base in `base`, and Node.js for arm64 in `arm64`.
set -euo pipefail
cd "$1"
export DEBIAN_FRONTEND=noninteractive

conda() { micromamba create -q -y -p "$PWD/$1" --always-copy --override-channels -c conda-forge "${@:2}"; }

# with_node FOLDER PACKAGE…: for a /usr/local. conda-forge's libraries stay in a folder of their own, or they would hide Debian's.
with_node() {
  conda "$1/conda" --relocate-prefix /usr/local/conda nodejs=24 "${@:2}"
  sed -i --follow-symlinks '1c #!/usr/bin/env node' "$1/conda/bin/npm"
  mkdir -p "$1/bin"
  for name in node npm docker-compose kubelet kube-proxy; do
    [ ! -e "$1/conda/bin/$name" ] || ln -s "../conda/bin/$name" "$1/bin"
  done
}

# unpack FOLDER SUITE OPTION…: the first half of an installation, which needs the network.
unpack() { debootstrap --foreign --variant=minbase "${@:3}" "$2" "$1"; }

# configure FOLDER: the second half, which runs the packages' scripts. The guest has its own initrd.
configure() {
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$1/usr/sbin/policy-rc.d"
  INITRD=No unshare --net --mount --pid --fork chroot "$1" /debootstrap/debootstrap --second-stage
  rm "$1"/var/cache/apt/archives/*.deb
}

make_system() {
  local packages=(
    systemd-sysv dbus kmod linux-image-cloud-amd64 initramfs-tools busybox-static iproute2 procps socat openssl redis-server
    docker.io docker-cli docker-buildx containerd containernetworking-plugins iptables conntrack
  )
  unpack root trixie --include="$(IFS=, && echo "${packages[*]}")"
  configure root
  echo guest >root/etc/hostname
  printf '127.0.0.1 localhost\n::1 localhost\n10.9.0.2 guest\n' >root/etc/hosts
  : >root/etc/resolv.conf
  printf '%s\n' virtio_net virtio_rng overlay br_netfilter >root/etc/modules-load.d/guest.conf
  # The host sends a script with each connection. Only the host's end of the link can reach this port.
  cat >root/etc/systemd/system/scripts.service <<'END'
[Service]
ExecStartPre=ip address add 10.9.0.2/24 dev eth0
ExecStartPre=ip link set eth0 up
ExecStartPre=ip route add default via 10.9.0.1
Environment=HOME=/root
ExecStart=socat -t 86400 TCP-LISTEN:22,bind=10.9.0.2,fork,reuseaddr EXEC:bash,stderr
END
  cp root/boot/vmlinuz-* vmlinuz
  make_initrd
  mke2fs -q -t ext4 -d root system.img 16G
  rm -r root
}

# Debian's initrd and udev would more than double the time of a boot.
make_initrd() {
  mkdir -p early/{dev,root}
  cp root/usr/bin/busybox early
  xz -dc root/usr/lib/modules/*/kernel/drivers/block/virtio_blk.ko.xz >early/virtio_blk.ko
  install /dev/stdin early/init <<'END'
#!/busybox sh
set -e
/busybox mount -t devtmpfs dev /dev
/busybox insmod /virtio_blk.ko
/busybox mount -t ext4 /dev/vda /root
/busybox mount -t ext4 -o ro /dev/vdb /root/usr/local
/busybox mkdir -p /root/var/lib/docker/volumes
/busybox mount -t ext4 /dev/vdc /root/var/lib/docker/volumes
exec /busybox switch_root /root /sbin/init
END
  (cd early && find . | cpio --quiet -o -H newc) >initrd
  rm -r early
}

# As `node:24-bookworm-slim`, this is Debian 12 with Node.js in /usr/local. Its only source of packages is a folder.
make_base() {
  unpack base bookworm
  configure base
  unpack with-client bookworm --include=redis-tools
  mkdir base/packages
  for file in with-client/var/cache/apt/archives/*.deb; do
    dpkg-query --admindir=base/var/lib/dpkg --show "$(dpkg-deb --field "$file" Package)" &>/dev/null || cp "$file" base/packages
  done
  (cd base/packages && dpkg-scanpackages . >Packages)
  echo 'deb [trusted=yes] file:/packages ./' >base/etc/apt/sources.list
  with_node base/usr/local
  echo 'node:x:1000:1000::/home/node:/bin/sh' >>base/etc/passwd
  rm -r with-client base/usr/local/conda/{include,share} base/usr/share/{doc,locale} base/var/lib/apt/lists/*
}

make_arm64() {
  unpack arm64 trixie --arch=arm64 --include=nodejs
  for file in arm64/var/cache/apt/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$file" | tar --extract --keep-directory-symlink --directory arm64
  done
  rm -r arm64/var
}

with_node local docker-compose kubernetes-node=1.34
conda host kubernetes-server=1.34 kubernetes-client=1.34 kubernetes-helm etcd coredns
make_system
make_base
make_arm64
