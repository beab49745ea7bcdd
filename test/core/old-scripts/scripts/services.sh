# Manages one service and its secret with skep, as a script that was written for Swarm would.
echo one | skep secret create "$NAME" -
echo one | skep secret create "$NAME" - # fails
echo one | skep config create "$NAME" -
skep service create --name "$NAME" --secret "$NAME" --config "$NAME" --update-monitor 1s --rollback-monitor 1s skep-test/web
skep service create --name "$NAME" skep-test/web # fails
skep service ls --filter "name=$NAME" --format '{{.Name}}'
skep service inspect "$NAME"
skep service ps "$NAME"
skep service logs --tail 5 "$NAME"
skep why "$NAME"
skep service scale "$NAME=2"
skep service scale "$NAME=1"
skep service update --env-add VERSION=2 "$NAME"
skep service history "$NAME"
skep service rollback "$NAME"
skep plan --exit-code -- docker service scale --detach "$NAME=3" # fails
echo two | skep secret set "$NAME" -
skep secret rm "$NAME" # fails
skep service update --entrypoint /absent --update-failure-action rollback "$NAME" # fails
skep service update --constraint-add node.labels.absent==1 --timeout 2s "$NAME" # fails
skep service rm "$NAME"
skep service rm "$NAME" # fails
skep secret rm "$NAME"
skep config rm "$NAME"
skep service create --name "$NAME-job" --mode replicated-job skep-test/busybox true
skep service create --name "$NAME-bad" --mode replicated-job --restart-condition none skep-test/busybox false # fails
skep service rm "$NAME-job" "$NAME-bad"
