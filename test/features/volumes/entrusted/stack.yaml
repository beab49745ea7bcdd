services:
  db:
    image: pg
    restart: unless-stopped
    volumes: ["data:/var/lib/postgresql/data"]
    ports: ["5432:5432"]
  client:
    image: pg
    command: ["write-rows"]
    stop_signal: SIGTERM
    deploy:
      replicas: 3
  idle:
    image: pg
    command: ["sleep", "infinity"]
    init: true
    stop_signal: SIGTERM
    deploy:
      mode: global
volumes:
  data:
