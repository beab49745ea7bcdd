# One service has its labels where Compose files have them, the others under deploy.
services:
  proxy:
    image: traefik-local
    command:
      - traefik
      - --global.checknewversion=false
      - --global.sendanonymoususage=false
      - --entrypoints.web.address=:80
      - --providers.swarm.exposedbydefault=false
      - --providers.swarm.refreshseconds=${REFRESH:-15}
      - --log.level=INFO
    ports: ["80:80"]
    volumes: ["${SOCKET}:/var/run/docker.sock"]
    deploy:
      placement: { constraints: [node.role == manager] }
  web:
    image: skep-test/web
    deploy:
      replicas: 2
      update_config: { order: start-first, delay: 2s }
      labels:
        traefik.enable: "true"
        traefik.http.routers.web.rule: Host(`web.test`)
        traefik.http.services.web.loadbalancer.server.port: "8080"
  vip:
    image: skep-test/web
    deploy:
      replicas: 2
      update_config: { order: start-first, delay: 2s }
      labels:
        traefik.enable: "true"
        traefik.swarm.lbswarm: "true"
        traefik.http.routers.vip.rule: Host(`vip.test`)
        traefik.http.services.vip.loadbalancer.server.port: "8080"
  composestyle:
    image: skep-test/web
    labels:
      traefik.enable: "true"
      traefik.http.routers.cs.rule: Host(`cs.test`)
      traefik.http.services.cs.loadbalancer.server.port: "8080"
