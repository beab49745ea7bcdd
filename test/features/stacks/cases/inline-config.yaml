services:
  app:
    image: skep-test/busybox
    command: ["awk", "1", "/c", "/run/secrets/empty", "/run/secrets/s"]
    configs: [c]
    secrets: [s, empty]
configs:
  c: { content: "a=1" }
secrets:
  s: { environment: HOME }
  empty: { file: /dev/null }
