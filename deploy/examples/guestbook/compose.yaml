# A guestbook with PostgreSQL, for docs/start/database.md.
services:
  web:
    build: .
    secrets: [db_password]
    depends_on:
      db: { condition: service_healthy }
    healthcheck:
      test: [CMD, php, -r, "readfile('http://127.0.0.1:8000/') or exit(1);"]
      interval: 5s
    deploy:
      replicas: 2
      labels:
        skep.http: guestbook.example.com:8000 # Put your own name here.
  db:
    image: postgres:17
    secrets: [db_password]
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1]
      interval: 5s
    deploy:
      labels:
        skep.backup: "0 3 * * *"
volumes:
  data:
secrets:
  db_password: { file: db_password }
