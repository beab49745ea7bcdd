# The hosts have no registry. SIGKILL keeps the programs' own time to stop out of the figures.
x-common: &common
  image: skep-test/busybox
  pull_policy: never
  stop_signal: SIGKILL
  command: [sleep, "86400"]

services:
  web:
    <<: *common
    command: [sh, -c, "echo $$GREETING > /www/greeting; exec httpd -f -p 8080 -h /www"]
    environment: { GREETING: "${GREETING}" }
    ports: ["${PORT}:8080"]
    depends_on: [db, cache]
  worker:
    <<: *common
    depends_on: [db]
  db:
    <<: *common
    volumes: [data:/data]
    healthcheck: { test: [CMD, "true"], interval: 30s, start_period: 1m, start_interval: 1s }
  cache: *common

volumes:
  data:
