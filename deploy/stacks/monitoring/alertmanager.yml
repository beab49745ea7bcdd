# start-alertmanager.sh appends the receiver `default`, from the secret.
route:
  receiver: default
  # Each problem gets its own messages.
  group_by: [alertname, id]
  group_wait: 10s
  group_interval: 30s
  repeat_interval: 4h
  routes:
    - { matchers: [alertname = SkepExplained], receiver: nobody }
    - { matchers: ['alertname =~ "Skep.*"', severity = info], receiver: nobody }

# A problem names the cause and what users notice, so its symptoms send no second message.
inhibit_rules:
  - source_matchers: [alertname = SkepExplained]
    target_matchers: ['alertname =~ "Skep(UpdateStopped|Service.*)"']
    equal: [service]
  - source_matchers: [alertname = SkepExplained]
    target_matchers: [alertname = SkepManagerUnreachable]
    equal: [node_id]
  - source_matchers: [alertname = SkepExplained]
    target_matchers: [alertname = SkepTargetDown]
    equal: [node]
  # This alert is about the whole cluster. Each further lost node gets a SkepProblem.
  - source_matchers: [alertname = SkepProblem, kind =~ "lost-node|quorum"]
    target_matchers: [alertname = SkepNodeDown]
