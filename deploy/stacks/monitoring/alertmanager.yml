# start-alertmanager.sh appends the receiver `default`, from the secret.
route:
  receiver: default
  # Each problem gets its own messages.
  group_by: [alertname, id]
  group_wait: 10s
  group_interval: 30s
  repeat_interval: 4h
  routes:
    - { matchers: ['alertname =~ "Skep.*"', severity = info], receiver: nobody }
