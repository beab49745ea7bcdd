# Stops and restarts replicas that have anonymous volumes.
skep service create --name "$NAME" --replicas 2 --mount type=volume,target=/data --stop-grace-period 1s --update-monitor 1s skep-test/busybox sh -c 'echo row >/data/rows; exec sleep 3600'
skep stop "$NAME" # fails
skep service restart "$NAME" # fails without a terminal
skep stop --discard-anon-volumes "$NAME"
skep service rm "$NAME"
skep service create --detach --name "$NAME-ended" --replicas 2 --mount type=volume,target=/data --restart-condition none skep-test/busybox true
timeout --foreground 60 sh -c 'until [ "$(docker service ps "$NAME-ended" | grep -c Complete)" = 2 ]; do sleep 1; done'
skep stop "$NAME-ended"
skep service rm "$NAME-ended"
