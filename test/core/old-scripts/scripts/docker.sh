# Uses only the docker CLI.
cat >stack.yaml <<'EOF'
services:
  web:
    image: skep-test/web:latest
    deploy: { update_config: { monitor: 1s } }
EOF
docker info
docker stack deploy --detach=false --resolve-image never -c stack.yaml "$NAME"
docker stack services "$NAME"
docker stack ps "$NAME"
docker service logs --tail 5 "${NAME}_web"
docker service scale "${NAME}_web=2"
docker service update --quiet --no-resolve-image --env-add VERSION=2 "${NAME}_web"
docker service rollback --detach "${NAME}_web"
docker service update --detach --label-add skep.corn=1 "${NAME}_web" # fails
docker network rm "${NAME}_default" # fails
docker stack rm "$NAME"
docker service inspect "${NAME}_web" # fails
docker network create --driver overlay "$NAME"
echo one | docker secret create "$NAME" -
docker service create --detach --no-resolve-image --name "$NAME" --secret "$NAME" skep-test/web
docker secret rm "$NAME" # fails
docker service create --detach --no-resolve-image --network absent skep-test/web # fails
docker service rm "$NAME"
docker secret rm "$NAME"
docker network rm "$NAME"
docker stack ps absent # fails
