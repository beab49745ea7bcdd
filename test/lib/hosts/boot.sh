#!/bin/sh
# The first process of a system, in namespaces of its own: lays out its root, says "up", reaps orphans.
# boot.sh NAME BASE DISK [PATH…]: the base is read only, the disk keeps changes, and the paths are the
# same inside and outside.
set -eu
. "${0%/*}/enter-root.sh"
name=$1 base=$2 disk=$3
shift 3
root=$disk/root
mkdir -p "$root" "$disk/upper" "$disk/work" "$disk/tmp"
chmod 1777 "$disk/tmp"
hostname "$name"
mount -t overlay overlay -o "lowerdir=$base,upperdir=$disk/upper,workdir=$disk/work" "$root"
mount -t proc proc "$root/proc"
mount -t sysfs sysfs "$root/sys" # with the devices of this network namespace
mount --rbind /sys/fs/cgroup "$root/sys/fs/cgroup"
# Podman's crun refuses a mix of both versions of cgroups.
if mountpoint -q "$root/sys/fs/cgroup/unified"; then umount "$root/sys/fs/cgroup/unified"; fi
mount --rbind /dev "$root/dev"
# Podman keeps its locks here, and two that make them at the same time fail.
mount -t tmpfs tmpfs "$root/dev/shm"
mount -t tmpfs tmpfs "$root/run"
mkdir "$root/run/lock"
mount --bind "$disk/tmp" "$root/tmp"
for path; do
  if [ -d "$path" ]; then
    mkdir -p "$root$path"
  elif [ -e "$base$path" ]; then
    continue # a library that this release has too
  else
    mkdir -p "$root${path%/*}"
    : >"$root$path"
  fi
  mount --rbind "$path" "$root$path"
done
enter_root
echo up
exec docker-init -- sleep infinity >/dev/null 2>&1
