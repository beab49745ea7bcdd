# Each host has the CDI devices skep.test/probe=a and skep.test/probe=b.
x-probe: &probe
  image: skep-test/busybox
  command: ["sh", "-c", "find /dev -name 'probe-*'; env | grep PROBE_; true"]
services:
  named:
    <<: *probe
    devices: ["skep.test/probe=a"]
  reserved:
    <<: *probe
    deploy:
      resources:
        reservations:
          devices: [{ driver: cdi, device_ids: ["skep.test/probe=b"], capabilities: [gpu] }]
  without: *probe
