services:
  app:
    image: skep-test/busybox
    command: ["awk", "1", "/c", "/run/secrets/s"]
    configs: [c]
    secrets: [s]
configs:
  c: { content: "a=1" }
secrets:
  s: { environment: HOME }
