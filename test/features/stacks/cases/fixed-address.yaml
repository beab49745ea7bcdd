services:
  dns:
    image: skep-test/busybox
    init: true
    command: ["sh", "-c", "ip -4 -o addr | grep -o '172.31.7.[0-9]*/24'; sleep 3600"]
    networks:
      n: { ipv4_address: 172.31.7.53 }
networks:
  n:
    ipam: { config: [{ subnet: 172.31.7.0/24 }] }
