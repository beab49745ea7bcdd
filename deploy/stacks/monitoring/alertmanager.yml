# start-alertmanager.sh appends the receiver `default`, from the secret.
route:
  receiver: default
  # Each problem gets its own messages.
  group_by: [alertname, id]
  group_wait: 10s
  group_interval: 30s
  repeat_interval: 4h

# A problem names the cause and what users notice, so its symptoms send no second message.
inhibit_rules:
  - source_matchers: [alertname = SkepProblem, kind =~ "lost-node|quorum"]
    target_matchers:
      - alertname =~ "Skep(NodeDown|ManagerUnreachable|Elections|Service.*)"
  - source_matchers: [alertname = SkepProblem, kind =~ "update|crash-loop|rejected-tasks"]
    target_matchers:
      - alertname =~ "Skep(UpdateStopped|Service.*)"
