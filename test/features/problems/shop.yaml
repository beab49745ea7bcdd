# The healthy application beside which each trouble is staged.
services:
  web:
    image: shop/web:1.4.2
    command: [httpd, -f, -vv, -p, "8080", -h, /www]
    networks: [back]
    deploy:
      replicas: 2
      labels:
        skep.http: shop.test:8080
      resources:
        reservations: { cpus: "0.1", memory: 32M }
        limits: { memory: 128M }

  db:
    image: redis:7
    command: [redis-server, --appendonly, "yes", --dir, /data, --protected-mode, "no"]
    networks: [back]
    volumes: ["data:/data"]
    deploy:
      placement: { constraints: [node.hostname==host-2] }

networks:
  back:

volumes:
  data:
