/** Decides from their facts which machines can't be used. Each reason has a cause and a fix. */

import { METRICS_PORT } from "../../../../shared/domain/nodes/default-ports.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { formatGoDuration } from "../../../../shared/util/duration.ts";
import { architectureOf } from "../packages/layout.ts";
import type { Facts } from "../survey/facts.ts";
import { type ClusterFacts, nodeOf, type Surveyed } from "../survey/survey.ts";
import { copyText, isCopy, type KnownLogins } from "./membership.ts";
import { portsOf } from "./ports.ts";

const OLDEST: ReadonlyMap<string, number> = new Map([
  ["debian", 12],
  ["ubuntu", 24.04],
]);
const SYSTEMS = "Debian 12 or later, or Ubuntu 24.04 or later";
const BY_HAND = "or install Skep there by hand and use `skep join`";
const SNAP =
  "its Docker is a snap, which can't read the files that Skep gives to containers. Run `snap remove docker`, which deletes its volumes, and Skep installs docker.io";
const MAX_CLOCK_OFFSET_MS = 15_000;
const GIB = 1024 ** 3;
const MIN_FREE_BYTES = 2 * GIB;

export interface Checked {
  /** By login. */
  readonly refusals: ReadonlyMap<string, string>;
  readonly warnings: readonly string[];
}

/** @param witnesses are members that were not named, whose clocks count too */
export function checkMachines(
  machines: readonly Surveyed[],
  cluster: ClusterFacts | undefined,
  known: KnownLogins = {},
  witnesses: readonly Surveyed[] = [],
): Checked {
  const distinct = [...machines, ...witnesses].filter(
    (one, at, all) => !twinOf(one, all.slice(0, at)),
  );
  const referenceMs = referenceClock(distinct);
  const refusals = new Map<string, string>();
  const warnings: string[] = [];
  for (const [at, machine] of machines.entries()) {
    const { login, facts } = machine;
    const before = machines.slice(0, at);
    const twin = twinOf(machine, before);
    if (twin !== undefined) {
      refusals.set(login, `it is the same machine as ${twin.login}. Name each machine once`);
      continue;
    }
    const node = nodeOf(machine, cluster);
    if (node !== undefined) {
      if (isCopy(machine, node, distinct, known)) refusals.set(login, copyText(node));
      continue;
    }
    const others = [...before, ...machines.slice(at + 1).filter((one) => nodeOf(one, cluster))];
    const fundamental = systemFault(facts) ?? membershipFault(facts, known);
    const faults = fundamental
      ? [fundamental]
      : [
          nameFault(facts, others, cluster),
          clockFault(facts, referenceMs),
          diskFault(facts),
          facts.hasSnapDocker && SNAP,
          portFault(facts, cluster),
          facts.addresses.length === 0 && "it has no address that others could reach. Give it one",
        ].filter((line) => typeof line === "string");
    if (faults.length > 0) refusals.set(login, faults.join(". Also, "));
    else warnings.push(...cautions(facts).map((text) => `${login}: ${text}`));
  }
  if (Math.abs(referenceMs) > MAX_CLOCK_OFFSET_MS) {
    warnings.push(`this computer's clock is ${offsetText(-referenceMs)} the machines'`);
  }
  return { refusals, warnings };
}

function twinOf({ facts }: Surveyed, others: readonly Surveyed[]): Surveyed | undefined {
  return others.find((one) => facts.identity !== "" && one.facts.identity === facts.identity);
}

export function systemText({ system: { id, version, kernel } }: Facts): string {
  return `${id || kernel || "an unknown system"} ${version}`.trim();
}

function systemFault(facts: Facts): string | undefined {
  const { id, version, like, architecture } = facts.system;
  const oldest = OLDEST.get(id);
  // Debian's testing has no version.
  const isSupported =
    oldest === undefined
      ? /\b(?:debian|ubuntu)\b/.test(like)
      : !(Number.parseFloat(version) < oldest);
  if (!isSupported) return `it runs ${systemText(facts)}. Use ${SYSTEMS}, ${BY_HAND}`;
  if (architectureOf(architecture) === undefined) {
    return `its architecture is ${architecture}, for which there is no package. Use amd64 or arm64, ${BY_HAND}`;
  }
  if (facts.hasSystemd) return undefined;
  return `it does not run systemd, which starts skepd. Use a machine that does, ${BY_HAND}`;
}

function membershipFault(
  { membership, hasClusterState, isInSwarm }: Facts,
  known: KnownLogins,
): string | undefined {
  const leave =
    "run `skep leave` there, which ends its tasks. A manager needs --force, which erases its copy of that " +
    "cluster's state: on the last manager, run `skep backup create` first";
  if (membership === undefined && hasClusterState) {
    return "it is in a Skep cluster, but its skepd does not answer. Run `systemctl restart skepd` there, and read `journalctl -u skepd`";
  }
  switch (membership?.state ?? "inactive") {
    case "inactive":
      break;
    case "active": {
      const extend = Object.hasOwn(known, membership?.nodeId ?? "")
        ? "name this machine first"
        : "run `skep setup` with only its machines, and then `skep --context NAME node add`";
      return `it is in another Skep cluster. To extend that one, ${extend}. To take the machine out of it, ${leave}`;
    }
    case "locked":
      return "it is a locked manager of a Skep cluster. Run `skep unlock` there";
    default:
      return `it is in a Skep cluster, in the state ${membership?.state}${membership?.error ? ` (${membership.error})` : ""}. See \`skep info\` there`;
  }
  if (!isInSwarm) return undefined;
  return "its engine is in a Docker Swarm. `skep migrate check` says how to move a Swarm to Skep. If it is not needed, run `docker swarm leave` there";
}

function nameFault(
  { name }: Facts,
  others: readonly Surveyed[],
  cluster: ClusterFacts | undefined,
): string | undefined {
  const isSame = (other: string): boolean => other.toLowerCase() === name.toLowerCase();
  const rename = "Rename it with `hostnamectl set-hostname NAME`";
  const namesake = others.find(({ facts }) => isSame(facts.name));
  if (namesake !== undefined) {
    return `it has the same name as ${namesake.login}: ${name}. ${rename}`;
  }
  const node = cluster?.nodes.find((one) => isSame(one.name));
  if (node === undefined) return undefined;
  const remove = node.isReady
    ? ""
    : `, or remove the old node with \`${sh`skep node rm ${name}`}\``;
  return `the cluster has a node with its name, ${name}. ${rename}${remove}`;
}

/** The offset of the clock that most others agree with. In a tie, this computer is right. */
function referenceClock(machines: readonly Surveyed[]): number {
  const offsets = [0, ...machines.map(({ facts }) => facts.clockOffsetMs)];
  const votes = (offset: number): number =>
    offsets.filter((other) => Math.abs(other - offset) <= MAX_CLOCK_OFFSET_MS).length;
  return offsets.reduce((winner, offset) => (votes(offset) > votes(winner) ? offset : winner));
}

function clockFault({ clockOffsetMs }: Facts, referenceMs: number): string | undefined {
  const offsetMs = clockOffsetMs - referenceMs;
  if (Math.abs(offsetMs) <= MAX_CLOCK_OFFSET_MS) return undefined;
  const whose = referenceMs === 0 ? "this computer's" : "the other machines'";
  return `its clock is ${offsetText(offsetMs)} ${whose}, and certificates depend on the time. Run \`timedatectl set-ntp true\` there, or install chrony`;
}

function offsetText(offsetMs: number): string {
  const amount = formatGoDuration(Math.round(Math.abs(offsetMs) / 1000) * 1000);
  return `${amount} ${offsetMs > 0 ? "ahead of" : "behind"}`;
}

function diskFault({ freeBytes }: Facts): string | undefined {
  if (freeBytes >= MIN_FREE_BYTES) return undefined;
  const free = Math.floor(freeBytes / 1024 ** 2);
  return `its disk has ${free} MB free for /var/lib, and Skep with an engine needs ${MIN_FREE_BYTES / GIB} GB. Make room`;
}

function portFault(facts: Facts, cluster: ClusterFacts | undefined): string | undefined {
  // A skepd that runs has its port for metrics already.
  const metrics = facts.membership === undefined ? [`${METRICS_PORT}/tcp`] : [];
  const used = [...portsOf(facts, cluster).all, ...metrics].filter((one) =>
    facts.usedPorts.has(one),
  );
  if (used.length === 0) return undefined;
  return `another program uses ${used.join(", ")}, which Skep needs. \`ss -lntup\` there names the program: stop it`;
}

function cautions(facts: Facts): readonly string[] {
  const web = ["80/tcp", "443/tcp"].filter((port) => facts.usedPorts.has(port));
  return [
    !OLDEST.has(facts.system.id) && `it runs ${systemText(facts)}, and Skep is made for ${SYSTEMS}`,
    web.length > 0 &&
      `another program uses ${web.join(" and ")}, so this machine can't serve sites`,
  ].filter((text) => typeof text === "string");
}
