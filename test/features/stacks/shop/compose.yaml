x-rolling: &rolling
  replicas: 2
  update_config: { order: start-first }
  rollback_config: { order: start-first }

services:
  proxy:
    image: nginx
    restart: unless-stopped
    ports: ["8000:80"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
    healthcheck: { test: "netstat -ltn | grep -q :80", interval: 2s }
    depends_on:
      app: { condition: service_healthy }
    deploy: *rolling

  app:
    build: app
    restart: unless-stopped
    environment: &environment
      DATABASE: host=db user=postgres
    healthcheck: { test: "netstat -ltn | grep -q :9000", interval: 2s }
    depends_on:
      migrate: { condition: service_completed_successfully }
      cache: { condition: service_healthy }
    deploy: *rolling

  migrate:
    build: app
    command: [php8.2, /app/migrate.php]
    environment: *environment
    depends_on:
      db: { condition: service_healthy }

  db:
    image: pg
    restart: unless-stopped
    shm_size: 128m
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: { test: [CMD, pg_isready, -h, 127.0.0.1], interval: 2s, timeout: 20s }

  cache:
    image: redis
    restart: unless-stopped
    healthcheck: { test: [CMD, redis-cli, ping], interval: 2s }

volumes:
  data:
