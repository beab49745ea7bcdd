#!/bin/sh
# bin/skep and bin/skepd of the plain archive: runs the command with the Node.js beside it.
self=$(readlink -f "$0")
root=${self%/bin/*}
exec "$root/runtime/bin/node" "$root/cli/bin/${self##*/}.js" "$@"
