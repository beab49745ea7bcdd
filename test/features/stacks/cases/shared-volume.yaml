# Two services share one named volume.
services:
  writer:
    image: skep-test/busybox
    init: true
    command: ["sh", "-c", "echo hello > /d/note; sleep 3600"]
    volumes: ["store:/d"]
  reader:
    image: skep-test/busybox
    init: true
    command: ["sh", "-c", "until [ -s /d/note ]; do sleep 1; done; cat /d/note; sleep 3600"]
    volumes: ["store:/d"]
volumes:
  store:
