#!/bin/sh
# Keeps the programs of this build as releases/VERSION.tar.gz, for tests that run them beside later ones,
# and the files that they write as testdata/VERSION.tar.gz, which every later version must read.
set -eu
releases=$(cd "$(dirname "$0")/releases" && pwd)
checkout=$(cd "$(dirname "$0")/../.." && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
npm pack "$checkout" --silent --pack-destination "$folder" >/dev/null
tar -xzf "$folder"/skep-*.tgz -C "$folder"
cd "$folder/package"
version=$(node -p 'require("./package.json").version')
tar -czf "$releases/$version.tar.gz" --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner \
  package.json dist
cd "$checkout"
node --import tsx test/compat/main.ts "$version"
ls -l "$releases/$version.tar.gz" "test/compat/testdata/$version.tar.gz"
