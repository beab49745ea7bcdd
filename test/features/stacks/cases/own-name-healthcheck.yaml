# The check calls the service by its own name, and another service waits for it.
services:
  api:
    image: skep-test/web
    healthcheck:
      test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://api:8080/"]
      interval: 1s
      timeout: 10s
      retries: 3
  front:
    image: skep-test/web
    depends_on:
      api: { condition: service_healthy }
