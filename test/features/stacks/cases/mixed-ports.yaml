# One service with an open port, a port on loopback and a range.
services:
  web:
    image: skep-test/busybox
    init: true
    command: ["sh", "-c", "for p in 80 81 82 83; do busybox httpd -p $$p -h /www; done; sleep 3600"]
    healthcheck: { test: "wget -qO- 127.0.0.1:83", interval: 1s }
    ports: ["0.0.0.0:8090:80", "127.0.0.1:8091:81", "8092-8093:82-83"]
