# A name resolves only on the networks that it is on, and an internal network has no way out.
x-web: &web
  image: skep-test/web
  healthcheck: { test: "wget -qO- 127.0.0.1:8080", interval: 1s, retries: 30 }
x-client: &client
  image: skep-test/busybox
  depends_on:
    web: { condition: service_healthy }
    db: { condition: service_healthy }
  command:
    - sh
    - -c
    - |
      for n in web site api db; do
        wget -q -O /dev/null http://$$n:8080/ 2> /dev/null && echo $$n ok || echo $$n FAILED
      done
      ip route | grep -q ^default || echo no route out
services:
  web:
    <<: *web
    networks:
      outer: { aliases: [site] }
      inner: { aliases: [api] }
  db: { <<: *web, networks: [inner] }
  front: { <<: *client, networks: [outer] }
  back: { <<: *client, networks: [inner] }
  offline:
    image: skep-test/busybox
    network_mode: none
    command: [sh, -c, "ip -o -4 addr | awk '{ print $$2 }'"]
networks:
  outer:
  inner: { internal: true }
