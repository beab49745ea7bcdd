# The server listens on the address of $HOSTNAME, as Next.js does.
services:
  web:
    image: skep-test/web
    init: true
    command:
      - sh
      - -c
      # The tests' httpd resolves no name. The engine lists the name's addresses in any order, so the
      # server chooses the one that published ports don't reach.
      - |
        own=$$(awk -v name="$$HOSTNAME" '$$2 == name && /^10\.231\./ { print $$1; exit }' /etc/hosts)
        exec busybox httpd -f -h /www -p "$${own:-$$HOSTNAME}:8080"
    ports: ["18302:8080", "18303:9000"]
    deploy: { placement: { constraints: ["node.role==worker"] } }
networks:
  default:
    ipam: { config: [{ subnet: 10.231.0.0/24 }] }
