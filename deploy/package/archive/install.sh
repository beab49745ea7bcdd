#!/bin/sh
# Makes this folder the machine's Skep: links its commands, installs the unit, and restarts skepd.
# The folder must stay where it is. Tasks keep running, and so does an existing configuration.
set -eu
root=$(dirname "$(readlink -f "$0")")
refuse() {
  echo "install: $1" >&2
  exit 1
}
[ $# = 0 ] || refuse 'it takes no arguments'
[ "$(id -u)" = 0 ] || refuse 'run it as root'
[ -d /run/systemd/system ] || refuse "this machine does not run systemd. Start $root/bin/skepd yourself"
[ ! -e /usr/lib/skep ] || refuse "Skep's Debian package is installed. Upgrade that one instead"
# Whoever can change these files could run anything as root.
folder=$root
while [ "$folder" != / ]; do
  [ -z "$(find "$folder" -maxdepth 0 \( ! -user root -o -perm /022 \))" ] ||
    refuse "others than root can change $folder. Unpack the archive as root, in /opt"
  folder=$(dirname "$folder")
done
"$root/bin/skepd" --version >/dev/null ||
  refuse "this archive's Node.js does not run on this machine. It needs glibc 2.28, libstdc++ and libatomic"

# Bytecode, with which the programs start faster.
"$root/runtime/bin/node" -e 'require(`${process.argv[1]}/code-cache.js`).writeCaches(`${process.argv[1]}/bundles`)' "$root/dist"
mkdir -p /usr/local/bin
ln -sf "$root/bin/skep" "$root/bin/skepd" /usr/local/bin/
[ -s /etc/skep/skepd.json ] || install -D -m 644 "$root/deploy/systemd/skepd.json" /etc/skep/skepd.json
exemption=/etc/needrestart/conf.d/skep.conf
[ -s "$exemption" ] || install -D -m 644 "$root/deploy/systemd/needrestart.conf" "$exemption"
unit=/etc/systemd/system/skepd.service
# An upgrade keeps the administrator's choice of whether skepd starts at boot.
[ -s "$unit" ] && first=false || first=true
install -m 644 "$root/deploy/systemd/skepd.service" "$unit"
for engine in docker libpod; do
  install -D -m 644 "$root/deploy/systemd/container-scope.conf" "${unit%/*}/$engine-.scope.d/skep.conf"
done
systemctl daemon-reload
if $first; then systemctl enable --quiet skepd.service; fi
sync -f "$root" /etc /usr/local/bin
systemctl restart skepd.service
