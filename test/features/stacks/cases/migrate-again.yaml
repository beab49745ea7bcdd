# Deploy with V=1, then with V=2: app 2 must wait for migrate 2.
services:
  migrate:
    image: skep-test/busybox
    command: ["sh", "-c", "sleep 4; echo migrated to ${V}"]
  app:
    image: skep-test/busybox
    init: true
    command: ["sh", "-c", "echo app ${V} started; sleep 3600"]
    depends_on:
      migrate: { condition: service_completed_successfully }
