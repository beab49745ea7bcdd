# Skep 0.2.0 drops a field of each service named lost-*. It understands all the others.
x-idle: &idle
  image: skep-test/busybox
  init: true
  command: [sleep, "3600"]
  restart: unless-stopped

services:
  plain:
    image: skep-test/web
  built:
    build: image
  published:
    image: skep-test/web
    restart: always
    ports: ["8000:8080", { target: 8080, published: 8001, mode: host }, "8002:53/udp"]
    networks:
      default:
      back: { aliases: [site] }
    healthcheck: { test: "wget -qO- 127.0.0.1:8080", interval: 1s, retries: 30 }
    labels: { tier: front }
  job:
    image: skep-test/busybox
    command: [echo, done]
  ordered:
    <<: *idle
    depends_on:
      published: { condition: service_healthy }
      job: { condition: service_completed_successfully }
  process:
    <<: *idle
    user: "1000"
    working_dir: /tmp
    hostname: box
    env_file: app.env
    environment: { WORD: "${WORD}", DOLLAR: a$$b, EMPTY: "" }
    cap_add: [NET_ADMIN, CHOWN]
    cap_drop: [MKNOD]
    sysctls: { net.core.somaxconn: 777 }
    ulimits: { nofile: { soft: 512, hard: 2048 } }
    extra_hosts: ["legacy:192.0.2.7"]
    dns_search: [shop.test]
    stop_grace_period: 3s
    stop_signal: SIGINT
    logging: { driver: json-file, options: { max-size: 1m } }
  files:
    <<: *idle
    read_only: true
    secrets: [token]
    configs: [{ source: app, target: /etc/app.conf }]
    volumes: ["store:/store", "/etc/debian_version:/version:ro"]
  folder:
    <<: *idle
    volumes: ["./data:/data", "./app.conf:/app.conf:ro"]
    deploy:
      placement: { constraints: [node.role == manager] }
  replicated:
    <<: *idle
    deploy:
      replicas: 2
      resources: { limits: { cpus: "0.5", memory: 64m }, reservations: { memory: 16m } }
      update_config: { order: start-first }
      restart_policy: { condition: on-failure, max_attempts: 3 }
  everywhere:
    <<: *idle
    deploy: { mode: global }
  lost-tmpfs:
    <<: *idle
    tmpfs: [/scratch]
  lost-shm:
    <<: *idle
    shm_size: 128m

networks:
  back:
volumes:
  store:
secrets:
  token: { file: token.txt }
configs:
  app: { file: app.conf }
