# Looks after the cluster and its only node. No other script runs meanwhile.
skep service create --name "$NAME" --update-monitor 1s skep-test/web
timeout --foreground 60 sh -c 'until skep status; do sleep 1; done'
skep status --json
skep status --without "$(hostname)"
skep info
skep raft status
skep audit --keep 1d
skep audit --last 5
skep settings set task-history-limit 4
skep settings get task-history-limit
skep join-token worker
skep backup create cluster.backup
skep backup create cluster.backup # fails
skep backup check cluster.backup
skep node ls
skep node update --label-add zone=a "$(hostname)"
docker node update --label-rm zone "$(hostname)"
skep node demote "$(hostname)" # fails
skep node rm "$(hostname)" # fails
docker swarm leave # fails
skep node update --availability drain "$(hostname)"
timeout --foreground 60 sh -c 'while skep status; do sleep 1; done'
skep status # fails
skep node update --availability active "$(hostname)"
skep service rm "$NAME"
