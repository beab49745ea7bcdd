# A renewal empties the image's VOLUME and the anonymous volume, and leaves the named one.
services:
  app:
    build: image
    init: true
    command: [sleep, "3600"]
    volumes: [/listed, "named:/named"]
volumes:
  named:
