# Orders or renews the certificate, and puts it into the secret. Unchanged data make no new version.
set -eu

# Each CA has its own folder, so that a change from staging to production orders a new certificate.
state=/lego/$(echo "$ACME_DIRECTORY" | sha256sum | cut -c1-12)
pem=$state/certificates/$DOMAIN.pem

if [ -e "$pem" ]; then
  set -- renew --days "${RENEW_DAYS:-30}" --no-random-sleep
else
  set -- run
fi
# LEGO_FLAGS may hold several words.
lego --path "$state" --server "$ACME_DIRECTORY" --email "$ACME_EMAIL" --accept-tos --pem \
  --dns "$DNS_PROVIDER" --domains "$DOMAIN" --domains "*.$DOMAIN" ${LEGO_FLAGS:-} "$@"

api() {
  path=$1
  shift
  curl --silent --show-error --fail-with-body --max-time 60 --unix-socket /var/run/docker.sock \
    --header 'Content-Type: application/json' "$@" "http://skep$path"
}

secrets=$(api /secrets)
found=$(printf %s "$secrets" | jq --arg name "$SECRET" '.[] | select(.Spec.Name == $name)')
if [ -z "$found" ]; then
  target=/secrets/create
  found='{}'
else
  target="/skep/v1/secrets/$SECRET/update?version=$(printf %s "$found" | jq .Version.Index)"
fi
printf %s "$found" |
  jq --arg name "$SECRET" --rawfile pem "$pem" '.Spec + { Name: $name, Data: ($pem | @base64) }' |
  api "$target" --data-binary @-
