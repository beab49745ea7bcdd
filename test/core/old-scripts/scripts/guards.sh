# Makes changes that need confirmation, and some that look alike.
cat >compose.yaml <<'EOF'
services:
  db:
    image: skep-test/busybox:latest
    command: [sh, -c, "echo row >>/data/rows; exec sleep 3600"]
    environment: { PASSWORD: "${PASSWORD}" }
    stop_grace_period: 1s
    volumes: ["${DATA:-data}:${DATA_PATH:-/data}", "${CACHE:-cache}:/cache"]
    deploy: { update_config: { monitor: 1s } }
volumes: { data: {}, data2: {}, cache: {}, cache2: {} }
EOF
PASSWORD=one skep up
skep up --careful # fails
PASSWORD=one DATA=data2 skep up --careful # fails
PASSWORD=one DATA=data2 skep up # fails without a terminal
PASSWORD=one skep up --yes
CI=true skep up # fails
PASSWORD=one CACHE=cache2 skep up --careful
PASSWORD=one skep up --yes
PASSWORD=one DATA_PATH=/srv skep up --careful # fails
PASSWORD=one skep down --volumes --yes
