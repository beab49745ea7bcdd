# Three more names under which Compose lets others reach a container.
services:
  db:
    image: skep-test/web
    container_name: shop-db
    hostname: dbhost
  app:
    image: skep-test/busybox
    links: ["db:database"]
    restart: "no"
    command:
      - sh
      - -c
      - |
        until wget -q -O /dev/null http://db:8080/ 2> /dev/null; do sleep 1; done
        for n in db shop-db dbhost database; do
          timeout 20 wget -q -O /dev/null http://$$n:8080/ && echo $$n ok || echo $$n FAILED
        done
