# After: docker volume create made-by-hand, with a file in it.
services:
  app:
    image: skep-test/busybox
    command: [cat, /d/note]
    volumes: ["made-by-hand:/d"]
volumes:
  made-by-hand: { external: true }
