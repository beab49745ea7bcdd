# Each service prints what a group of fields does to its container.
services:
  process:
    image: skep-test/busybox
    user: "1000:1000"
    group_add: [extra, "3000"]
    working_dir: /app/here
    init: true
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE, CAP_CHOWN]
    security_opt: ["no-new-privileges:true"]
    oom_score_adj: 200
    ulimits:
      nofile: { soft: 512, hard: 2048 }
      nproc: 3000
    sysctls:
      net.core.somaxconn: 777
      net.ipv4.ip_unprivileged_port_start: 90
    env_file: app.env
    environment:
      DOLLAR: a$$b
      EMPTY: ""
      UNSET:
      FROM_DOT_ENV:
      DEFAULTED: ${MISSING:-a default}
      OVERRIDDEN: inline
      EQUALS: a=b=c
      NUMBER: 010
      TEMPLATE: "{{.Name}} and {{ not a template"
      LINES: |
        first line
        second line
    entrypoint: ["sh", "-c"]
    command:
      - |
        env | grep -v '^HOSTNAME=' | sort
        pwd
        id -G
        cat /proc/1/comm /proc/self/oom_score_adj
        grep -E '^(Cap|NoNewPrivs|Seccomp:|Umask)' /proc/self/status
        grep -E 'open files|processes' /proc/self/limits
        sysctl net.core.somaxconn net.ipv4.ip_unprivileged_port_start

  mounts:
    image: skep-test/busybox
    read_only: true
    shm_size: 128m
    tmpfs:
      - /scratch:size=8m,mode=1777
      - /programs:exec,size=1m,uid=1000,gid=2000,mode=750
    volumes:
      - { type: tmpfs, target: /long, tmpfs: { size: 2m, mode: 0o700 } }
      - kept:/www:ro
      - { type: volume, source: bare, target: /etc/bare, volume: { nocopy: true } }
      - /anonymous
      - /etc/debian_version:/host/version:ro
    devices: ["/dev/zero:/dev/other-zero:r"]
    command:
      - sh
      - -c
      - |
        size() { df -k $$1 | awk 'NR == 2 { print $$2 }'; }
        echo /dev/shm $$(size /dev/shm)
        for d in /scratch /programs /long; do echo $$d $$(stat -c %a $$d) $$(size $$d); done
        stat -c '%n %u %g' /programs
        for d in /dev/shm /scratch /programs /long /www /etc/bare /anonymous /host/version; do
          echo $$d $$(awk -v d=$$d '$$5 == d { print $$6 }' /proc/self/mountinfo)
        done
        touch /x 2>/dev/null || echo / is read-only
        cat /www/index.html /host/version
        stat -c '%n %F %t:%T' /dev/other-zero

  names:
    image: skep-test/busybox
    hostname: box
    domainname: shop.test
    extra_hosts: ["legacy:192.0.2.7", "six=2001:db8::7"]
    dns_search: [shop.test]
    dns_opt: ["timeout:3", "attempts:4"]
    command:
      - sh
      - -c
      - |
        hostname
        cat /proc/sys/kernel/domainname
        awk '/legacy|six/ { print $$1, $$2 }' /etc/hosts | sort
        grep ^search /etc/resolv.conf
        grep ^options /etc/resolv.conf | tr ' ' '\n' | sort

  files:
    image: skep-test/busybox
    secrets:
      - token
      - { source: password, target: db, uid: "1000", gid: "1000", mode: 0o400 }
      - { source: password, target: /etc/password }
    configs:
      - app
      - { source: inline, target: /etc/inline.conf, uid: "1000", gid: "2000", mode: 0o440 }
    volumes: ["./app.conf:/etc/app.conf:ro"]
    command:
      - sh
      - -c
      - |
        for f in /run/secrets/* /etc/password /app /etc/inline.conf /etc/app.conf; do
          echo "$$f: $$(cat $$f)"
        done
        stat -c '%n %a %u %g' /run/secrets/db /etc/password /etc/inline.conf /etc/app.conf

  privileged:
    image: skep-test/busybox
    privileged: true
    command: ["sh", "-c", "mount -t tmpfs none /var && echo mounted"]

volumes:
  kept:
  bare:
secrets:
  token: { file: token.txt }
  password: { environment: PASSWORD }
configs:
  app: { file: app.conf }
  inline: { content: "price=$$5 from=${FROM_DOT_ENV} {{ kept }}" }
