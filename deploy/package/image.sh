#!/bin/sh
# image.sh DEB FOLDER: the container image, as `docker load` takes it: Debian with the Debian package.
# All packages come from the mirror that this machine's apt uses; no image is pulled.
set -eu
suite=trixie
deb=$(readlink -f "$1")
version=$(dpkg-deb --field "$deb" Version | tr '~' -)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work" # apt reads the package as a user of its own

mirror() {
  apt-get indextargets --format '$(LABEL) $(REPO_URI)' 'Created-By: Packages' |
    sed -n 's/^Debian //p' | head -n 1
}
mirror=$(mirror)
[ -n "$mirror" ] || { apt-get -qq update && mirror=$(mirror); }
[ -n "$mirror" ] || { echo 'apt knows no mirror of Debian' >&2; exit 1; }

cp "$deb" "$work/skep.deb"
cd "$work"
# Skep needs iptables to let its networks through the filters of the host's engine.
mmdebstrap --quiet --variant=apt --include=./skep.deb --include=haproxy,iptables,wireguard-tools \
  --include=conntrack,keepalived,openssh-client,restic,rsync \
  --hook-dir=/usr/share/mmdebstrap/hooks/file-mirror-automount \
  --aptopt='APT::Install-Recommends "false"' --aptopt='Acquire::Check-Valid-Until "false"' \
  --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/doc/*' \
  --dpkgopt='path-include=/usr/share/doc/*/copyright' \
  --dpkgopt='path-exclude=/usr/share/locale/*' --dpkgopt='path-exclude=/usr/share/man/*' \
  "$suite" layer.tar "deb $mirror $suite main"

layer=$(sha256sum layer.tar | cut -d ' ' -f 1)
created=$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y-%m-%dT%H:%M:%SZ)
cat >config.json <<JSON
{"architecture":"$(dpkg-deb --field "$deb" Architecture)","os":"linux","created":"$created",
"config":{"Entrypoint":["skepd"],"Cmd":["--config-file","/etc/skep/skepd.json"],
"Env":["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"],
"Healthcheck":{"Test":["CMD","skep","info"],"Interval":10000000000,"Timeout":5000000000}},
"rootfs":{"type":"layers","diff_ids":["sha256:$layer"]}}
JSON
cat >manifest.json <<JSON
[{"Config":"config.json","RepoTags":["skep:$version"],"Layers":["layer.tar"]}]
JSON
tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
  -c config.json layer.tar manifest.json | gzip -n >"$2/skep-$version-image.tar.gz"
echo "$2/skep-$version-image.tar.gz"
