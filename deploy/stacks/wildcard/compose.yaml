# Keeps a certificate for DOMAIN and *.DOMAIN in the secret `wildcard`, by DNS-01.
# The steps are in docs/guides/https.md, under "A wildcard by DNS-01".
name: wildcard

services:
  lego:
    build: .
    command: [sh, /renew.sh]
    environment:
      DOMAIN: ${DOMAIN:?name the domain, like example.com}
      ACME_EMAIL: ${ACME_EMAIL:?name an address for the CA's mails}
      ACME_DIRECTORY: ${ACME_DIRECTORY:?name the URL of the CA's directory}
      SECRET: wildcard
      # `lego dnshelp -c NAME` lists another provider's variables. Hetzner, Cloudflare and Azure
      # need a newer lego than Debian's: see the manual.
      DNS_PROVIDER: digitalocean
      DO_AUTH_TOKEN_FILE: /run/secrets/dns-token
    secrets: [dns-token]
    configs:
      - { source: renew, target: /renew.sh }
    volumes:
      - state:/lego
      # This gives the job the cluster's whole API, with which it sets the secret.
      - /var/run/docker.sock:/var/run/docker.sock
    deploy:
      mode: replicated-job
      placement: { constraints: [node.role == manager] }
      restart_policy: { max_attempts: 1 }
      labels:
        skep.cron: "17 4 * * *"
        # Without its volume, the job makes a new account and a new certificate.
        skep.backup: none

volumes:
  state:

configs:
  renew: { file: ./renew.sh }

secrets:
  dns-token: { external: true }
