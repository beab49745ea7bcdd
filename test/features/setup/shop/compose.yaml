# An application as it ran on one server. test/e2e/shop-life.test.ts adds the manual's labels.
services:
  web:
    build: .
    secrets: [db_password]
    environment: &redis
      REDIS_PASSWORD: ${REDIS_PASSWORD:?}
    volumes: ["uploads:/uploads"]
    healthcheck: { test: "netstat -ltn | grep -q :8000", interval: 2s }
    deploy:
      replicas: 2
      labels: { skep.http: "shop.example.com:8000", skep.failover: 3s }

  db:
    image: postgres:17
    secrets: [db_password]
    environment: { POSTGRES_PASSWORD_FILE: /run/secrets/db_password }
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1], interval: 2s, start_period: 2m }
    deploy:
      labels: { skep.failover: 3s }

  queue:
    image: redis:7
    volumes: ["queue:/data"]
    deploy:
      labels: { skep.failover: 3s }

  cache:
    image: redis:7
    command: [sh, -c, 'exec redis-server --requirepass "$$REDIS_PASSWORD"']
    environment: *redis

volumes:
  uploads:
  data:
  queue:

secrets:
  db_password: { file: db_password }
