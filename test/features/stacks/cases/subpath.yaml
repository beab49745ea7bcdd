services:
  fill:
    image: skep-test/busybox
    command: ["sh", "-c", "mkdir -p /d/public; touch /d/private /d/public/index.html"]
    volumes: ["store:/d"]
  app:
    image: skep-test/busybox
    restart: "no"
    depends_on:
      fill: { condition: service_completed_successfully }
    command: ["ls", "/d"]
    volumes:
      - { type: volume, source: store, target: /d, volume: { subpath: public } }
volumes:
  store:
