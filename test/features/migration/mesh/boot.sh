# The virtual machine's first process. It starts an engine and skepd, runs the trial and powers off.
export PATH=/mnt:/usr/sbin:/usr/bin HOME=/root
echo "Linux $(uname -r) has booted"
mount -t cgroup2 none /sys/fs/cgroup
mkdir -p /dev/shm && mount -t tmpfs none /dev/shm
hostname debian
echo "nameserver 127.0.0.1" >/etc/resolv.conf
modprobe -a overlay br_netfilter veth vxlan ip_vs ip_vs_rr xt_ipvs

# The client is in a network namespace, as another machine would be.
ip link set lo up
ip netns add client
ip link add eth0 type veth peer name eth0 netns client
ip addr add 203.0.113.1/24 dev eth0
ip link set eth0 up
ip route add default via 203.0.113.100
ip -n client addr add 203.0.113.100/24 dev eth0
ip -n client link set eth0 up

dockerd >/var/log/dockerd.log 2>&1 &
engine=$!
until grep -q 'API listen' /var/log/dockerd.log || ! kill -0 $engine; do sleep 0.5; done
tail -n 1 /var/log/dockerd.log
node /mnt/skep/cli/bin/skepd.js --host unix:///run/skep/skep.sock --log-format text \
  --raft-port 7950 --wireguard-port 7950 >/var/log/skepd.log 2>&1 &

node /mnt/trial.mjs || tail -n 40 /var/log/dockerd.log /var/log/skepd.log
[ -z "$shell" ] || sh
echo o >/proc/sysrq-trigger
sleep 60
