# The hooks write into a volume, so that the next container can tell.
services:
  app:
    image: skep-test/busybox
    init: true
    user: "1000"
    command: [sleep, "3600"]
    volumes: ["data:/d"]
    post_start:
      - { command: [chown, "1000", /d], user: root }
      - {
          command: [sh, -c, "echo started $$WORD in $$PWD >> log"],
          working_dir: /d,
          environment: { WORD: well },
        }
    pre_stop:
      - command: [sh, -c, "echo stops >> /d/log"]
volumes:
  data:
