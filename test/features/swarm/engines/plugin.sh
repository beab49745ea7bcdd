#!/bin/sh
# A volume and log driver for the engine. socat starts it for each request.
read -r _ path _
length=0
while read -r name value && [ -n "$value" ]; do
  [ "$name" = Content-Length: ] && length=${value%?}
done
body=$(dd bs=1 count="$length" 2>/dev/null)
field() { echo "$body" | sed -n "s/.*\"$1\":\"\([^\"]*\)\".*/\1/p"; }
volume=/data/$(field Name)
answer='{}'
case $path in
  /VolumeDriver.Create) mkdir -p "$volume" && echo plugin > "$volume/maker" ;;
  /VolumeDriver.Remove) rm -r "$volume" ;;
  /VolumeDriver.Mount | /VolumeDriver.Path) answer="{\"Mountpoint\":\"$volume\"}" ;;
  /VolumeDriver.Get)
    answer='{"Err":"no such volume"}'
    [ -d "$volume" ] && answer="{\"Volume\":{\"Name\":\"$(field Name)\"}}" ;;
  /LogDriver.StartLogging) setsid cat "$(field File)" >> /data/.log 2>&1 < /dev/null & ;;
esac
printf 'HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %s\r\n\r\n%s' "${#answer}" "$answer"
