/** Words a plan for the operator. */
import { DEFAULT_ACCESS_PORT } from "../../../../shared/features/access/api.ts";
import { joinLines, table } from "../../../base/output.ts";
import { systemText } from "./checks.ts";
import type { MachinePlan, Plan } from "./plan.ts";

const COLUMNS = {
  login: "MACHINE",
  name: "NAME",
  system: "SYSTEM",
  ip: "ADDRESS",
  role: "ROLE",
  steps: "STEPS",
};

export function planText(plan: Plan): string {
  const rows = plan.machines.map((machine) => ({
    login: machine.login,
    name: machine.facts.name,
    system: `${systemText(machine.facts)}, ${machine.facts.system.architecture}`,
    ip: machine.ip,
    role: machine.isManager ? "manager" : "worker",
    steps: stepsOf(machine, plan.version).join(", ") || "none",
  }));
  const names = plan.cluster?.nodes.map(({ name }) => name).toSorted();
  const sentences = [
    names && `The cluster exists already, with ${names.join(", ")}.`,
    plan.machines[0]?.entry === "recover"
      ? "The cluster keeps the networks and the encryption of its backup, which is read once Skep is installed."
      : networkText(plan),
    plan.pool && `Networks get their subnets from ${plan.pool}, which the machines don't use.`,
  ];
  return `${table(rows, COLUMNS)}\n${joinLines(sentences.filter((text) => text !== undefined))}`;
}

function stepsOf(machine: MachinePlan, version: string): readonly string[] {
  const { installsSkep, packages, startsPodman, grantsSocket, entry, facts } = machine;
  const installed = [...(installsSkep ? [`Skep ${version}`] : []), ...packages];
  return [
    installed.length > 0 && `install ${installed.join(" + ")}`,
    startsPodman && "start Podman's socket",
    grantsSocket && `let ${facts.user} use skepd without sudo`,
    entry === "init" && "create the cluster",
    entry === "recover" && "recover the cluster",
    entry === "join" && "join",
  ].filter((step) => typeof step === "string");
}

function networkText({ isPrivate, isEncrypted }: Plan): string {
  if (isPrivate) {
    return `The machines use a private network${isEncrypted ? ", and all networks are encrypted" : ""}.`;
  }
  const result = isEncrypted
    ? "so all networks are encrypted"
    : "and not all networks are encrypted";
  return `The machines use public addresses, ${result}.`;
}

export function firewallText({ firewall: { ips, ports } }: Plan): string {
  const numbers = (protocol: string): string =>
    ports.flatMap((port) => (port.endsWith(protocol) ? Number.parseInt(port, 10) : [])).join(",");
  const between = (...lines: readonly string[]): readonly string[] => (ips.length > 1 ? lines : []);
  return joinLines([
    "Skep changes no firewall. If the machines or their provider have one, it must allow",
    ...between(`  ${ports.join(", ")} from ${ips.join(", ")}`),
    "  80/tcp, 443/tcp from everywhere, for sites",
    `  ${DEFAULT_ACCESS_PORT}/tcp on the managers, if people or CI jobs get logins`,
    "With ufw, run on each machine of the cluster:",
    ...between(
      `  for ip in ${ips.join(" ")}; do`,
      `    ufw allow proto tcp from $ip to any port ${numbers("tcp")}`,
      `    ufw allow proto udp from $ip to any port ${numbers("udp")}`,
      "  done",
    ),
    "  ufw allow 80,443/tcp",
    `  ufw allow ${DEFAULT_ACCESS_PORT}/tcp   # only for logins`,
  ]);
}

export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}
