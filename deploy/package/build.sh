#!/bin/sh
# npm run package [FOLDER]: builds the npm package, and from it the Debian package and the image.
# WITHOUT_IMAGE=1 leaves out the image, which takes longest.
set -eu
here=$(dirname "$(readlink -f "$0")")
cd "$here/../.."
mkdir -p "${1:-build}"
out=$(readlink -f "${1:-build}")
# The date of all files, so that two builds of a commit are equal.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
export SOURCE_DATE_EPOCH

tarball=$out/$(npm pack --silent --pack-destination "$out" | tail -n 1)
deb=$("$here/debian.sh" "$tarball" "$out")
echo "$tarball"
echo "$deb"
[ -n "${WITHOUT_IMAGE:-}" ] || "$here/image.sh" "$deb" "$out"
