services:
  db:
    image: pg
    volumes: ["data:/var/lib/postgresql/data"]
    deploy:
      placement: { constraints: [node.hostname!=host-1] }
      restart_policy: { condition: none }
  # It shares the database's volume, so both services and both volumes move together.
  mapper:
    image: pg
    command: ["map-rows"]
    user: root
    stop_signal: SIGTERM
    volumes: ["pages:/pages", "data:/data:ro"]
    deploy:
      restart_policy: { condition: none }
  client:
    image: pg
    command: ["bench"]
    deploy:
      placement: { constraints: [node.hostname==host-1] }
volumes:
  data:
  pages:
