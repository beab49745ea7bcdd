# Tells the recorder twice a second that this container runs: record.sh RECORDER STACK SERVICE
say() {
  read -r now _ </proc/uptime
  echo "$now $HOSTNAME-$began $stack $service $content $1"
}
stack=$2 service=$3 content=$(cat /content)
read -r began _ </proc/uptime
beats=0
{
  while [ "$service" = web ] || [ $((beats += 1)) -le $((2 * MIGRATION_SECONDS)) ]; do
    say runs
    sleep 0.5
  done
  say done
} | nc "$1" 7000
