# The limits are read from the files of either version of cgroups.
services:
  limited:
    image: skep-test/busybox
    mem_limit: 64m
    mem_reservation: 32m
    cpus: 0.5
    cpu_shares: 512
    cpuset: "0"
    pids_limit: 50
    command:
      - sh
      - -c
      - |
        cd /sys/fs/cgroup
        cat memory.max memory.low pids.max cpu.max cpu.weight 2> /dev/null
        cat memory/memory.limit_in_bytes memory/memory.soft_limit_in_bytes pids/pids.max 2> /dev/null
        cat cpu/cpu.cfs_quota_us cpu/cpu.shares 2> /dev/null
        nproc
  terminal:
    image: skep-test/busybox
    tty: true
    stdin_open: true
    command: [sh, -c, "test -t 0 && echo terminal"]
  host-processes:
    image: skep-test/busybox
    pid: host
    command: [sh, -c, "pidof dockerd > /dev/null && echo sees the engine"]
