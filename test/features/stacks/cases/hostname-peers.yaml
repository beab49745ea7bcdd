# Members of a clustered program find each other by their host names.
services:
  peer:
    image: skep-test/busybox
    init: true
    hostname: "peer{{.Task.Slot}}"
    command:
      - sh
      - -c
      - |
        for n in peer1 peer2; do until ping -c 1 $$n > /dev/null 2>&1; do sleep 1; done; done
        echo $$(hostname) reaches both
        sleep 3600
    deploy:
      replicas: 2
      placement: { max_replicas_per_node: 1 }
