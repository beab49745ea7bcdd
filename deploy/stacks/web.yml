# A web service behind the routing mesh, with a store that only it reaches:
#
#   docker stack deploy -c deploy/stacks/web.yml hello
#   curl http://ANY-NODE:8080/
#   docker stack services hello
#   docker stack rm hello
#
# An update starts a new replica, waits until it is healthy, and only then stops an old one; when
# new ones fail, the service rolls back.
version: "3.8"

services:
  web:
    image: nginx:alpine
    ports:
      - published: 8080
        target: 80
    networks: [front, back]
    environment:
      REPLICA: "{{.Task.Name}} on {{.Node.Hostname}}"
      STORE: store:6379
    healthcheck:
      test: ["CMD-SHELL", "wget -q -O /dev/null http://127.0.0.1:80/"]
      interval: 5s
      timeout: 2s
      retries: 3
      start_period: 10s
    deploy:
      replicas: 3
      update_config: { parallelism: 1, order: start-first, failure_action: rollback, monitor: 10s }
      rollback_config: { parallelism: 0 }
      restart_policy: { condition: any, delay: 1s }
      resources:
        limits: { cpus: "0.5", memory: 128M }
        reservations: { memory: 32M }
      placement:
        max_replicas_per_node: 3

  store:
    image: redis:7-alpine
    networks: [back]
    volumes:
      - data:/data # Skep keeps this service on the node that has its volume.
    deploy:
      labels: { skep.backup: none } # For data that matter, name a schedule, like "@daily".

networks:
  front:
  back:
    internal: true

volumes:
  data:
