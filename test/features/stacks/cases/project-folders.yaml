# Only the first host has these files and folders.
services:
  script:
    image: skep-test/busybox
    command: [/start.sh]
    volumes: ["./start.sh:/start.sh:ro"]
  folder:
    image: skep-test/busybox
    command: [cat, /site/index.html, /site/deep/page]
    volumes: ["./site:/site:ro"]
  writer:
    image: skep-test/busybox
    command: [sh, -c, "echo new > /state.txt"]
    volumes: ["./state.txt:/state.txt"]
  reader:
    image: skep-test/busybox
    command: [cat, /state.txt]
    volumes: ["./state.txt:/state.txt:ro"]
    depends_on:
      writer: { condition: service_completed_successfully }
