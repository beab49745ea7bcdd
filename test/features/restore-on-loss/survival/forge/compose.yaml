# Gitea with SQLite and uploads, and a MariaDB. The scenario writes .env.
name: forge

x-survives: &survives
  skep.backup: "*/30 * * * * *"
  skep.backup.restore: ${BOUND}
  skep.failover: ${WAIT}

services:
  gitea:
    image: gitea
    command: [gitea, -c, /etc/app.ini, web]
    environment: { GITEA_WORK_DIR: /data }
    configs:
      - { source: app, target: /etc/app.ini }
    volumes: ["data:/data", "uploads:/uploads"]
    healthcheck:
      test: [CMD, wget, -qO, /dev/null, "http://127.0.0.1:3000/api/healthz"]
      interval: 20s
      start_period: 5m
      start_interval: 1s
    deploy:
      labels:
        <<: *survives
        skep.http: forge.test:3000

  db:
    image: mariadb
    ports: ["0.0.0.0:3306:3306"]
    volumes: ["db:/var/lib/mysql"]
    healthcheck:
      test: [CMD, mariadb, -h, 127.0.0.1, -u, app, -e, SELECT 1]
      interval: 20s
      start_period: 5m
      start_interval: 1s
    deploy:
      labels: *survives

volumes:
  data:
  uploads:
  db:

configs:
  app: { file: ./app.ini }
