# Makes the mistakes that a script may rely on noticing.
skep no-such-command # fails
skep service ls --no-such-flag # fails
skep service inspect # fails
skep service inspect absent # fails
skep service inspect "" # fails
skep service scale absent=many # fails
skep service create --replicas -1 skep-test/web # fails
skep service create --label skep.cron=sometimes skep-test/web # fails
skep service create --secret absent skep-test/web # fails
skep service ls --format '{{.Name' # fails
skep logs absent # fails
skep stack rollback absent # fails
skep node inspect absent # fails
skep volume move absent absent # fails
skep settings set task-limit many # fails
skep backup check absent.backup # fails
skep -H "unix://$PWD/absent.sock" service ls # fails
skep up # fails
echo 'services: [' >compose.yaml
skep up # fails
echo 'services: {web: {image: "${IMAGE:?}"}}' >compose.yaml
skep up # fails
