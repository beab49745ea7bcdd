# Deploys a Compose project, uses it, changes it, rolls it back and takes it down.
cat >compose.yaml <<'EOF'
services:
  web:
    image: skep-test/web:latest
    environment: { VERSION: "${VERSION:-1}" }
    deploy: { update_config: { monitor: 1s }, rollback_config: { monitor: 1s } }
  db:
    image: skep-test/busybox:latest
    command: [sh, -c, "echo row >>/data/rows; echo ready; exec sleep 3600"]
    stop_grace_period: 1s
    volumes: [data:/data]
volumes: { data: {} }
EOF
skep up --dry-run
skep diff --exit-code # fails
skep up
skep diff --exit-code
skep up -d
skep ps
skep ps --json "$NAME"
skep logs --tail 5 "$NAME"
skep exec "${NAME}_db" cat /data/rows
skep exec "${NAME}_db" sh -c 'exit 7' # fails
skep run --rm web true
skep run --rm web sh -c 'exit 3' # fails
skep scale web=2
VERSION=2 skep up
skep stack history "$NAME"
skep stack rollback "$NAME"
skep stack rollback --to 99 "$NAME" # fails
skep restart web
skep stop
skep exec "${NAME}_db" true # fails
skep start
skep volume ls
skep volume rm --yes "${NAME}_data" # fails
skep down # fails without a terminal
skep down --volumes --yes
