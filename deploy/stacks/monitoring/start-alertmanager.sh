#!/bin/sh
# Starts Alertmanager with the receiver of the secret. That is a webhook's URL, or the YAML of one
# receiver without its name, such as `slack_configs: [...]`.
set -eu
secret=/run/secrets/receiver
config=/tmp/alertmanager.yml
if head -n 1 $secret | grep -Eqi '^ *https://(hooks[.]slack|discord(app)?)[.]com/'; then
  echo "ALERT_RECEIVER: Slack and Discord refuse a plain webhook. Use slack_configs or discord_configs." >&2
  exit 1
fi
{
  cat /etc/alertmanager/base.yml
  printf '\nreceivers:\n  - name: nobody\n  - name: default\n'
  if head -n 1 $secret | grep -Eqi '^ *https?://'; then
    echo "    webhook_configs: [{ url_file: $secret }]"
  else
    sed 's/^/    /' $secret
  fi
} >$config

# The name has the addresses of the healthy tasks. Alertmanager looks it up again every 15 s.
exec alertmanager --config.file=$config --storage.path=/alertmanager \
  --cluster.peer=tasks.alertmanager:9094 --cluster.advertise-address="$(hostname -i):9094" \
  --cluster.peer-timeout=5s --cluster.reconnect-timeout=5m
