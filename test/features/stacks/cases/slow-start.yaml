# Unhealthy for its first 6 s. Compose lets it go on.
services:
  app:
    image: skep-test/busybox
    init: true
    restart: unless-stopped
    command: ["sh", "-c", "echo starting; sleep 6; touch /tmp/ready; echo ready; sleep 3600"]
    healthcheck:
      test: ["CMD", "test", "-e", "/tmp/ready"]
      interval: 1s
      retries: 2
