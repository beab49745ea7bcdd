/**
 * Finds out which ports are open between the machines, with nothing but perl-base.
 *
 * Each new machine listens on Skep's ports, and answers a word of this run with a word of its own.
 * So an answer proves which machine has an address: two private networks may use the same numbers.
 */
import { randomBytes } from "node:crypto";
import { PassThrough } from "node:stream";
import { bareHost, portOf } from "../../../../shared/util/host-port.ts";
import { parseIpAddress } from "../../../../shared/util/ip.ts";
import { orMachineError } from "../machines/login-driver.ts";
import { type Machine, MachineError, outputOf } from "../machines/machine.ts";
import { portsOf } from "../plan/ports.ts";
import { type ClusterFacts, nodeOf, type Probe, type Surveyed } from "./survey.ts";

export interface Prober extends Surveyed {
  readonly machine: Machine;
}

/** Ends with its input, so also when the connection breaks. */
const LISTEN = `exec perl -MIO::Socket::IP -MIO::Select -e '
  my ($question, $answer, @ports) = @ARGV;
  my ($all, %kind) = IO::Select->new(\\*STDIN);
  $SIG{PIPE} = "IGNORE";
  for (@ports) {
    my ($port, $protocol) = split "/";
    my @options = (LocalPort => $port, Proto => $protocol, GetAddrInfoFlags => 0);
    push @options, Listen => 128, ReuseAddr => 1 if $protocol eq "tcp";
    # A reply must come from the address that was asked, so each address gets its own socket.
    my @sockets = map { IO::Socket::IP->new(LocalHost => $_, @options) || () } split " ", $ENV{ips};
    @sockets or die "$_: $@\\n";
    $kind{$_} = $protocol, $all->add($_) for @sockets;
  }
  syswrite STDOUT, "listening\\n";
  while (1) {
    for my $socket ($all->can_read) {
      my $kind = $kind{$socket} or exit;
      if ($kind eq "tcp") { my $client = $socket->accept; syswrite $client, $answer if $client; next }
      my $from = recv $socket, my $text, 64, 0;
      send $socket, $answer, 0, $from if $text eq $question;
    }
  }' $question $answer $ports`;

/** Reads lines of `IP PORT/PROTOCOL ANSWER`, and prints the numbers of those that are answered. */
const ASK = `exec perl -MIO::Socket::IP -e '
  my ($question, $number) = (shift, -1);
  for (<STDIN>) {
    $number++;
    wait if $number >= 200;
    next if fork // die "fork: $!\\n";
    my ($ip, $port, $protocol, $answer) = split m{[\\s/]};
    alarm 8;
    my $socket = IO::Socket::IP->new(
      PeerHost => $ip, PeerPort => $port, Proto => $protocol, GetAddrInfoFlags => 0) or exit;
    my ($text, $bits) = ("", "");
    vec($bits, fileno $socket, 1) = 1;
    if ($answer) {
      do { send $socket, $question, 0 if $protocol eq "udp" }
        until select(my $ready = $bits, undef, undef, 0.5) > 0;
      sysread $socket, $text, 64;
    }
    syswrite STDOUT, "$number\\n" if $text eq $answer;
    exit;
  }
  1 while wait > 0' $question`;

const LISTEN_TIMEOUT_MS = 600_000;
const ASK_TIMEOUT_MS = 300_000;

export interface Probed {
  readonly probes: readonly Probe[];
  /** Of the machines that could not take part. */
  readonly failures: readonly MachineError[];
}

/** @param members only send: skepd has their ports */
export async function probePorts(
  newcomers: readonly Prober[],
  members: readonly Prober[],
  cluster: ClusterFacts | undefined,
): Promise<Probed> {
  if (newcomers.length === 0 || (newcomers.length === 1 && cluster === undefined)) {
    return { probes: [], failures: [] };
  }
  const question = randomBytes(8).toString("hex");
  const listeners = newcomers.map((one) => listen(one, question, cluster));
  try {
    const started = await Promise.all(listeners.map(({ ready }) => orMachineError(ready)));
    const listening = listeners.filter((_, at) => started[at] === undefined);
    const ofManagers = (cluster?.managerAddresses ?? []).flatMap((address) => {
      const ip = parseIpAddress(bareHost(address));
      return ip === undefined ? [] : { to: "", ip, port: `${portOf(address)}/tcp`, answer: "" };
    });
    const asked = await Promise.all(
      [...newcomers, ...members].map((one) => {
        const others = listening
          .flatMap(({ targets }) => targets)
          .filter((t) => t.to !== one.login);
        const targets = newcomers.includes(one) ? [...others, ...ofManagers] : others;
        return orMachineError(ask(one, question, targets, nodeOf(one, cluster)));
      }),
    );
    return {
      probes: asked.flatMap((one) => (one instanceof MachineError ? [] : one)),
      failures: [...started, ...asked].filter((one) => one instanceof MachineError),
    };
  } finally {
    await Promise.all(listeners.map(({ stop }) => stop()));
  }
}

interface Target extends Pick<Probe, "to" | "ip" | "port"> {
  /** Empty if any server will do. */
  readonly answer: string;
}

interface Listener {
  readonly targets: readonly Target[];
  readonly ready: Promise<undefined>;
  /** Resolves when the ports are free again. */
  readonly stop: () => Promise<unknown>;
}

function listen(
  { machine, login, facts }: Prober,
  question: string,
  cluster?: ClusterFacts,
): Listener {
  const answer = randomBytes(8).toString("hex");
  const ports = portsOf(facts, cluster).all;
  const ips = facts.addresses.map(({ ip }) => ip);
  const input = new PassThrough();
  const variables = { question, answer, ports: ports.join(" "), ips: ips.join(" ") };
  let onLine = (): void => {};
  const listening = new Promise<void>((resolve) => {
    onLine = resolve;
  });
  const options = { input, variables, onLine, timeoutMs: LISTEN_TIMEOUT_MS };
  const ended = outputOf(
    machine,
    "cannot listen on Skep's ports",
    `export ips; ${LISTEN}`,
    options,
  );
  return {
    targets: ips.flatMap((ip) => ports.map((port) => ({ to: login, ip, port, answer }))),
    ready: Promise.race([listening, ended]).then(() => undefined),
    stop: () => {
      input.end();
      // A listener that has failed shows as `ready`'s error, or as closed ports.
      return Promise.allSettled([ended]);
    },
  };
}

async function ask(
  { machine, login }: Prober,
  question: string,
  targets: readonly Target[],
  member: Probe["member"],
): Promise<readonly Probe[]> {
  const input = targets.map(({ ip, port, answer }) => `${ip} ${port} ${answer}\n`).join("");
  const options = { input, variables: { question }, timeoutMs: ASK_TIMEOUT_MS };
  const open = new Set((await outputOf(machine, "cannot test ports", ASK, options)).split("\n"));
  return targets.map(({ to, ip, port }, at) => ({
    from: login,
    member,
    to,
    ip,
    port,
    isOpen: open.has(String(at)),
  }));
}
