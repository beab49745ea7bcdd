#!/bin/sh
# Assigns a Reserved IP of DigitalOcean to this server. It needs curl and jq.
# Install it as /etc/skep/floating-address, with the API's token in /etc/skep/floating-address.token.
# The steps are in docs/guides/floating-addresses.md, under "At a hoster".
set -eu

# The server's name at the hoster. Change this line if that is not the host name.
name=${SERVER_NAME:-$(uname -n)}
api=${API_URL:-https://api.digitalocean.com/v2}
# skepd stops the script after 30 s.
deadline=$(($(date +%s) + 25))

fail() {
  printf '%s\n' "$1" >&2
  exit 1
}

# get FILTER prints a part of the last answer.
get() { printf %s "$answer" | jq --raw-output --arg address "$address" "$1"; }

# try PATH [CURL'S OPTIONS] sets $answer. The token stays off the command line, which all users see.
try() {
  path=$1
  shift
  left=$((deadline - $(date +%s)))
  [ "$left" -gt 0 ] || fail "$path: the hoster has not finished in time"
  answer=$(printf 'Authorization: Bearer %s\n' "$token" |
    curl --disable --silent --show-error --fail-with-body --max-time "$left" --header @- \
      --header 'Content-Type: application/json' "$@" "$api$path")
}

refused() { fail "$path: $(get .message 2>/dev/null)"; }
call() { try "$@" || refused; }

case $#:${1:-} in
  2:take) address=$2 ;;
  # The next holder may have the address already.
  2:release) exit 0 ;;
  *) fail "usage: $0 take|release ADDRESS" ;;
esac
for program in curl jq; do
  command -v $program >/dev/null || fail "$program is not installed"
done
# Editors add line ends and byte order marks.
token=$(LC_ALL=C tr -cd '!-~' <"$0.token") || token=
case $token in
  '' | *[!A-Za-z0-9_-]*) fail "$0.token: expected the API's token, and nothing else" ;;
esac

case $address in
  '' | *[!0-9.]*) fail "$address: expected an IPv4 address" ;;
esac

# The address is locked while an action, maybe another edge's, is under way.
is_here() {
  while call "/reserved_ips/$address" && [ "$(get .reserved_ip.locked)" = true ]; do sleep 1; done
  [ "$(get .reserved_ip.droplet.id)" = "$droplet" ]
}

call /droplets --get --data-urlencode "name=$name"
[ "$(get '.droplets | length')" = 1 ] || fail "expected one Droplet with the name $name in the token's team"
droplet=$(get '.droplets[0].id')
if is_here; then exit 0; fi

call "/reserved_ips/$address/actions" --data "{\"type\":\"assign\",\"droplet_id\":$droplet}"
while [ "$(get .action.status)" = in-progress ]; do
  sleep 0.5
  call "/reserved_ips/$address/actions/$(get .action.id)"
done
[ "$(get .action.status)" = completed ] || fail "the action has failed: its status is $(get .action.status)"
is_here || fail "$address is not assigned to $name after the action"
