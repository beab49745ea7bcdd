services:
  app:
    image: skep-test/busybox
    restart: "no"
    command: ["sh", "-c", "df /dev/shm; grep NoNewPrivs /proc/self/status"]
    shm_size: 256m
    security_opt: ["no-new-privileges:true"]
