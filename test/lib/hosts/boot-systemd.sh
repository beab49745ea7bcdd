#!/bin/sh
# The first process of a system that boots as a real one does, with systemd and cgroup v2, on a
# machine that has neither. boot-systemd.sh NAME BASE DISK FOLDER: FOLDER is the same inside and outside.
# Controllers that the machine uses in version 1 of cgroups are missing in the system's version 2.
set -eu
. "${0%/*}/enter-root.sh"
name=$1 base=$2 disk=$3 folder=$4
if [ -z "${JOINED:-}" ]; then
  # Its own cgroup must be the root of what it sees: join first, then make the namespace.
  mkdir -p "$disk/cgroup"
  mount -t cgroup2 cgroup2 "$disk/cgroup"
  for old in "$disk"/cgroup/skep-box-*; do
    if grep -qs '^populated 0' "$old/cgroup.events"; then find "$old" -depth -type d -exec rmdir {} + || :; fi
  done
  own=$disk/cgroup/${folder##*/}-$(basename "${disk%/*}")
  # A system that boots beside this one may remove the cgroup while it is empty.
  join() { mkdir -p "$own" && echo $$ >"$own/cgroup.procs"; }
  join || join || join
  umount "$disk/cgroup"
  JOINED=1 exec unshare --cgroup "$0" "$@"
fi
root=$disk/root
mkdir -p "$root" "$disk/upper" "$disk/work"
store=$disk
# A disk of disk.ts takes over the files that a test has written while the system was off.
if [ -e "${disk%/*}/system-disk.ext4" ]; then
  store=${disk%/*}/system-disk
  mkdir -p "$store"
  mount -t ext4 -o loop,noinit_itable "$store.ext4" "$store"
  cp -a "$disk/upper" "$disk/work" "$store"
  sync -f "$store"
  rm -r "$disk/upper"
fi
hostname "$name"
mount -t overlay overlay -o "lowerdir=$base,upperdir=$store/upper,workdir=$store/work" "$root"
mount -t proc proc "$root/proc"
mount -t sysfs -o ro sysfs "$root/sys" # so systemd leaves devices and kernel settings alone
mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
mount -t tmpfs -o mode=755 tmpfs "$root/run"
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
mkdir "$root/dev/pts" "$root/dev/shm" "$root/dev/net"
mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
for device in null zero full random urandom tty net/tun; do
  [ -e "/dev/$device" ] || continue
  : >"$root/dev/$device"
  mount --bind "/dev/$device" "$root/dev/$device"
done
# Images cannot be layers on top of the overlay.
for data in docker containerd containers; do
  mkdir -p "$store/$data" "$root/var/lib/$data"
  mount --bind "$store/$data" "$root/var/lib/$data"
done
ln -sf /dev/null "$root/etc/systemd/system/tmp.mount" # it would hide the folder
for unit in modules-load sysctl binfmt; do
  ln -sf /dev/null "$root/etc/systemd/system/systemd-$unit.service" # not its kernel
done
mkdir -p "$root$folder"
mount --rbind "$folder" "$root$folder"
enter_root
echo up
exec env -i container=skep-test PATH=/usr/sbin:/usr/bin /sbin/init >/dev/null 2>&1
