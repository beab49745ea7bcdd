# The image has a VOLUME, which the file does not name.
services:
  app:
    build: image
    init: true
    command: [sleep, "3600"]
