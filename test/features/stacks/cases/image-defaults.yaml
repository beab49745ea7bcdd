# The image has an entrypoint, a command, variables and a health check that fails.
x-image: &image
  build: image
  healthcheck: { disable: true }
services:
  plain: *image
  command: { <<: *image, command: 'a "b  c" $$d' }
  no-command: { <<: *image, command: [] }
  entrypoint: { <<: *image, entrypoint: echo other }
  no-entrypoint: { <<: *image, entrypoint: [], command: echo alone }
  variables:
    <<: *image
    entrypoint: [sh, -c, "sleep 3; env | grep -E 'KEPT|EMPTIED|UNSET' | sort"]
    environment: [EMPTIED=, UNSET]
