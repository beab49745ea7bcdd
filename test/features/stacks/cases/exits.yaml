# One command fails for good. The other fails at its first start only.
services:
  failed:
    image: skep-test/busybox
    restart: "no"
    command: [sh, -c, "exit 3"]
  retried:
    image: skep-test/busybox
    init: true
    restart: on-failure
    command: [sh, -c, "if mkdir /state/tried; then exit 1; fi; touch /tmp/ready; sleep 3600"]
    healthcheck: { test: [CMD, test, -e, /tmp/ready], interval: 1s, retries: 30 }
    volumes: ["state:/state"]
volumes:
  state:
