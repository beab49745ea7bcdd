# nginx resolves a host name once, beside an engine that knows the name too.
# Two members need each other's host names to become healthy.
services:
  app:
    image: skep-test/web
    hostname: api
    stop_grace_period: 1s
    networks: [default, edge]
    deploy: { placement: { constraints: [node.role == manager] } }
    healthcheck: { test: ["CMD", "sleep", "2"], interval: 1s }
  proxy:
    image: resolving-nginx
    depends_on: [app]
    ports: ["8096:80"]
    deploy: { placement: { constraints: [node.role == manager] } }
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
  first:
    image: skep-test/web
    hostname: member1
    stop_grace_period: 1s
    healthcheck: { test: "wget -q -O /dev/null http://member2:8080/", interval: 1s, retries: 30 }
  second:
    image: skep-test/web
    hostname: member2
    stop_grace_period: 1s
    healthcheck: { test: "wget -q -O /dev/null http://member1:8080/", interval: 1s, retries: 30 }
networks:
  edge: { external: true }
