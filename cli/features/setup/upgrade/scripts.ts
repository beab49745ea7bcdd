/**
 * The scripts that upgrade one machine. They use nothing of Skep's package, which may be broken,
 * and only programs that every Debian and Ubuntu has.
 */

import { SKEPD_SOCKET } from "../../../connection/docker-context.ts";
import { PACKAGE_FOLDER } from "../machines/install-driver.ts";
import { INSTALLED, SYNC_SYSTEM } from "../packages/layout.ts";

const FOLDER = "/var/cache/skep/upgrade";
const UNIT = "skep-upgrade.service";
export const LOG = "/var/log/skep-upgrade.log";
/** Only after a rollback that has failed. */
export const PREVIOUS_PACKAGE: string = `${FOLDER}/previous.deb`;

/** The managers replace a node's tasks after two minutes, and the rollback must fit in too. */
const START_S = 60;
const STEADY_S = 5;
const LOCK_WAIT_S = 900;

/** Prints `package`, or the name of another way in which Skep is installed. */
export const PROBE: string = `
if [ ! -d /run/systemd/system ] || [ "$(systemctl show -P MainPID ${INSTALLED.unit})" = 0 ]; then
  echo no-unit
elif ! dpkg-query -S ${INSTALLED.skepd} > /dev/null 2>&1; then
  echo no-package
elif ! systemctl show -P ExecStart ${INSTALLED.unit} | grep -qF -e ${INSTALLED.skepd} -e ${INSTALLED.root}/; then
  echo other-program
else
  echo package
fi`;

/** Makes a package of the installed files, because the machine may not have the one they came in. */
const REPACK = `
repack() (
  set -eo pipefail
  root=${FOLDER}/root
  rm -rf $root
  trap 'rm -rf $root previous.part' EXIT
  mkdir -p $root/DEBIAN
  # Slim systems leave out manuals, which dpkg lists all the same.
  dpkg-query -L skep | while IFS= read -r path; do
    if [[ $path = /?* && $path != /. ]] && [ -e "$path" -o -L "$path" ]; then echo "\${path#/}"; fi
  done | tar -C / -c --no-recursion --verbatim-files-from -T - | tar -C $root -xp
  for name in $(dpkg-query --control-list skep); do
    dpkg-query --control-show skep $name > $root/DEBIAN/$name
    case $name in pre* | post*) chmod 755 $root/DEBIAN/$name ;; esac
  done
  dpkg-query -s skep | awk '/^[^ ]/ { own = /^(Status|Conffiles|Config-Version):/ } !own' > $root/DEBIAN/control
  # dpkg would take the operator's configuration for the package's, and overwrite it at the next upgrade.
  install -D -m 644 ${INSTALLED.root}/deploy/systemd/skepd.json $root${INSTALLED.config}
  echo ${INSTALLED.config} > $root/DEBIAN/conffiles
  dpkg-deb -Znone --build $root previous.part
  sync -d previous.part
  mv previous.part ${PREVIOUS_PACKAGE}
)`;

const AWAIT_START = `
# ask METHOD PATH sends its input to skepd, and prints the answer.
ask() {
  perl -MIO::Socket::UNIX -e '
    alarm 20;
    local $/;
    my $body = <STDIN> // "";
    my $skepd = IO::Socket::UNIX->new(Peer => shift) or exit 1;
    print $skepd "@ARGV HTTP/1.0\\r\\nContent-Type: application/json\\r\\nContent-Length: ", length $body, "\\r\\n\\r\\n$body";
    my ($head, $text) = split /\\r\\n\\r\\n/, <$skepd>, 2;
    print $text;
    exit($head !~ /^\\S+ 2/)' ${SKEPD_SOCKET} "$@"
}
unit() { systemctl show -P $1 ${INSTALLED.unit}; }
# Succeeds when one process of skepd has been part of its cluster for some seconds.
await_start() {
  local pid=$(unit MainPID) since= until=$((SECONDS + ${START_S} / 2))
  while [ "$(unit ActiveState)" = active ] && [ "$(unit MainPID)" = $pid ]; do
    if ask GET /readyz > /dev/null; then
      [ $((SECONDS - \${since:=$SECONDS})) -lt ${STEADY_S} ] || return 0
    else
      since=
      [ $SECONDS -lt $until ] || return 1
      [[ $key != *SWMKEY* ]] || printf %s "$key" | ask POST /swarm/unlock
    fi
    sleep 0.5
  done
  return 1
}`;

/** Its arguments are the package's path and the node's role. `state` says how far it is. */
const JOB = `cd ${FOLDER}
exec < /dev/null >> ${LOG} 2>&1
export DEBIAN_FRONTEND=noninteractive APT_LISTCHANGES_FRONTEND=none NEEDRESTART_SUSPEND=1 LC_ALL=C
package=$1 role=$2
${REPACK}
${AWAIT_START}
say() { echo "$(date -Is) $*"; echo "$*" > state.part; ${SYNC_SYSTEM} .; mv state.part state; }
installed() { dpkg-query -W -f '\${Status} \${Version}' skep; }
patiently() {
  local until=$((SECONDS + ${LOCK_WAIT_S})) code
  while "$@" > output 2>&1; code=$?; cat output; [ $code != 0 ] && [ $SECONDS -lt $until ]; do
    grep -Eq 'Could not get lock|Unable to (acquire|lock)|(is|was) locked by' output || break
    sleep 2
  done
  return $code
}
keep=--force-confdef,confold
apt=(apt-get -q -y -o Dpkg::Use-Pty=0 -o Dpkg::Options::=$keep)
# A recommended package could bring another engine, or restart the one that runs.
install=("\${apt[@]}" install --no-remove --no-install-recommends --reinstall "$package")
apt_error() { grep -E '^(E:|dpkg: error)|Depends:' output | head -n 4; }

# dpkg waits for the restart, and the unit's own start has no limit.
limit=/run/systemd/system/${INSTALLED.unit}.d/upgrade.conf
trap 'rm -f $limit output; systemctl daemon-reload' EXIT
mkdir -p \${limit%/*}
printf '[Service]\\nTimeoutStartSec=${START_S}\\nTimeoutStartFailureMode=kill\\n' > $limit
systemctl daemon-reload

say saving
key=
if [ $role = manager ]; then
  key=$(ask GET /swarm/unlockkey) || { say unchanged "its manager does not answer"; exit; }
fi
before=$(installed) pid=$(unit MainPID)
# After a run that was cut off, the installed files may be the new ones already.
if [[ $before = *" ok installed "* && \${before##* } != "$(dpkg-deb -f "$package" Version)" ]]; then
  repack 2> output
  [ $? = 0 ] || { say unchanged "cannot save the installed package: $(tail -n 2 output)"; exit; }
fi

say installing
began=$(date +%s)
[ -z "$(ls /var/lib/dpkg/updates)" ] || patiently dpkg $keep --configure -a
# Old lists may name a version of a new dependency that the mirror no longer has.
"\${install[@]}" --download-only > /dev/null 2>&1 || patiently "\${apt[@]}" update
if patiently "\${install[@]}"; then
  say starting
  # dpkg restarts nothing where policy-rc.d forbids it.
  [ "$(unit MainPID)" != $pid ] || systemctl restart ${INSTALLED.unit}
  if await_start; then
    rm -f ${PREVIOUS_PACKAGE}
    find ${PACKAGE_FOLDER} -name '*.deb' ! -path "$package" -delete
    say upgraded
    exit
  fi
elif [ "$(installed)" = "$before" ] && [ "$(unit MainPID)" = $pid ]; then
  say unchanged "apt failed: $(apt_error)"
  exit
fi

journal=$(journalctl -q -o cat -u ${INSTALLED.unit} --since @$began -n 200)
echo "$journal"
cause=$(sed -n '/^Starting /,$p' <<< "$journal" | grep -Ei -m 2 'error|fatal|timed out|Failed with' || apt_error)
say rolling-back
[ "$(unit ActiveState)" = active ] || systemctl kill --kill-who=main --signal=KILL ${INSTALLED.unit}
pid=$(unit MainPID)
if [ -f ${PREVIOUS_PACKAGE} ] && patiently dpkg $keep -i ${PREVIOUS_PACKAGE}; then
  [ "$(unit MainPID)" != $pid -a "$(unit ActiveState)" = active ] || systemctl restart ${INSTALLED.unit}
  if await_start; then
    rm -f ${PREVIOUS_PACKAGE} "$package"
    say rolled-back "$cause"
    exit
  fi
fi
say broken "$cause"`;

/**
 * Starts the job as a unit of its own, which no end of a login or a connection stops. systemd
 * refuses a second one. Needs the variables `package` and `role`.
 */
export const START: string = `set -e
if systemctl -q is-active ${UNIT}; then echo "another upgrade runs there" >&2; exit 1; fi
mkdir -p ${FOLDER}
rm -f ${FOLDER}/state ${FOLDER}/job.sh
cat > ${FOLDER}/job.sh <<'END_OF_JOB'
${JOB}
END_OF_JOB
systemd-run --quiet --collect --unit ${UNIT} --description "Upgrade of Skep" \\
  bash ${FOLDER}/job.sh "$package" "$role"`;

/** Prints each state of the job as one line, until the job has ended. Without a job, prints nothing. */
export const FOLLOW: string = `
show() {
  state=$(head -c 2000 ${FOLDER}/state 2> /dev/null | tr '\\n' ' ')
  [ "$state" = "$shown" ] || echo "$state"
  shown=$state
}
while systemctl -q is-active ${UNIT}; do show; seen=1; sleep 0.3; done
[ -z "$seen$started" ] || show`;
