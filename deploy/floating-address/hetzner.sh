#!/bin/sh
# Assigns a Floating IP of Hetzner Cloud to this server. It needs curl and jq.
# Install it as /etc/skep/floating-address, with the API's token in /etc/skep/floating-address.token.
# The steps are in docs/guides/floating-addresses.md, under "At a hoster".
set -eu

# The server's name at the hoster. Change this line if that is not the host name.
name=${SERVER_NAME:-$(uname -n)}
api=${API_URL:-https://api.hetzner.cloud/v1}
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

refused() { fail "$path: $(get .error.message 2>/dev/null)"; }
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

await_action() {
  while [ "$(get .action.status)" = running ]; do
    sleep 0.5
    call "/actions/$(get .action.id)"
  done
  [ "$(get .action.status)" = success ] || fail "the action has failed: $(get .action.error.message)"
}

is_here() {
  call "/floating_ips/$id"
  [ "$(get .floating_ip.server)" = "$server" ]
}

call /servers --get --data-urlencode "name=$name"
[ "$(get '.servers | length')" = 1 ] || fail "expected one server with the name $name in the token's project"
server=$(get '.servers[0].id')

id= page=1
while [ -z "$id" ]; do
  [ "$page" != null ] || fail "the token's project has no Floating IP $address"
  call "/floating_ips?per_page=50&page=$page"
  # A Floating IP of IPv6 is a whole network: 2001:db8:1:2::1 is listed as 2001:db8:1:2::/64.
  id=$(get '.floating_ips[] | select(.ip == $address or .ip == ($address | sub("::.*"; "::/64"))) | .id')
  page=$(get .meta.pagination.next_page)
done

until is_here; do
  if try "/floating_ips/$id/actions/assign" --data "{\"server\":$server}"; then
    await_action
    is_here || fail "$address is not assigned to $name after the action"
    exit 0
  fi
  case $(get .error.code 2>/dev/null) in
    locked | conflict) sleep 1 ;;
    floating_ip_assigned)
      call "/floating_ips/$id/actions/unassign" --data '{}'
      await_action
      ;;
    *) refused ;;
  esac
done
