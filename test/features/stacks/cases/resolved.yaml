# Compose's resolver has work to do: another file, a base service, a profile and a build argument.
include: [more.yaml]
services:
  built:
    extends: { file: base.yaml, service: speaker }
    profiles: !reset []
    build: { context: ., args: [WORD] }
  debug: { image: skep-test/busybox, profiles: [debug] }
