# Compose hands a volume without a name to the container that replaces its first one.
services:
  app:
    image: skep-test/busybox
    init: true
    command: [sleep, "3600"]
    volumes: [/data]
