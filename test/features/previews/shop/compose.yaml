x-app: &app
  build: .
  environment:
    DATABASE_PASSWORD: ${DATABASE_PASSWORD:?}
    ALLOWED_HOSTS: ${HOST},localhost
    EMAIL_HOST: ${EMAIL_HOST}

services:
  web:
    <<: *app
    environment:
      DATABASE_PASSWORD: ${DATABASE_PASSWORD:?}
      ALLOWED_HOSTS: ${HOST},localhost
      BANNER: ${BANNER:-}
      FOOTER: first
    depends_on:
      migrate: { condition: service_completed_successfully }
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://localhost:8000/health"]
      interval: 5s
      start_period: 2m
      start_interval: 1s
    deploy:
      replicas: 2
      labels:
        skep.http: ${HOST}:8000
  worker:
    <<: *app
    command:
      [python3, -m, celery, -A, shop.tasks, worker, --pool=solo, --without-gossip, --without-mingle]
    depends_on:
      migrate: { condition: service_completed_successfully }
  migrate:
    <<: *app
    command: [python3, -m, django, migrate]
    restart: "no"
    depends_on:
      db: { condition: service_healthy }
  db:
    image: pg
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck:
      test: [CMD, pg_isready, -h, localhost]
      interval: 10s
      start_period: 2m
      start_interval: 1s
    deploy:
      placement:
        constraints: ["node.hostname == ${DATABASE_NODE}"]
      labels:
        skep.backup: manual
        skep.backup.repository: url
        skep.backup.password: password
        skep.backup.credentials: keys
  redis:
    image: redis

volumes:
  data:
