/** Words the report of `skep migrate check` for people. */
import { plainLine } from "../../../../shared/util/plain-text.ts";
import { table } from "../../../base/output.ts";
import { type Remark, remarkLine } from "../swarm/obstacles.ts";
import type { CheckReport, GroupRow, ServiceRow } from "./report.ts";

const NODE_COLUMNS = {
  hostname: "NODE",
  address: "ADDRESS",
  role: "ROLE",
  availability: "AVAILABILITY",
  state: "STATE",
  engine: "ENGINE",
  skep: "IN SKEP",
};
const SERVICE_COLUMNS = { name: "SERVICE", way: "MOVES BY", gap: "GAP", why: "BECAUSE IT" };
const WAYS = { overlap: "running in both", restart: "stop and start", idle: "its spec alone" };

export function reportText(report: CheckReport): string {
  const { nodes, stacks, secrets, registryLogins, groups, obstacles, cautions } = report;
  const stackRows = stacks.map(({ name, services }) => ({ name, count: services.length }));
  const parts = [
    table(
      nodes.map((node) => ({ ...node, skep: node.inSkep ? "yes" : "no" })),
      NODE_COLUMNS,
    ),
    stacks.length === 0 ? "" : table(stackRows, { name: "STACK", count: "SERVICES" }),
    `Secrets that can be read: ${secrets.readable} of ${secrets.total}. ` +
      `Registry logins: ${registryLogins}.\n`,
    ...groups.map(groupText),
    obstacles.length === 0 ? "Everything can move.\n" : listText("Can't move as it is:", obstacles),
    cautions.length === 0 ? "" : listText("Look at these first:", cautions),
    nextText(report),
  ];
  return parts.filter((part) => part !== "").join("\n");
}

function groupText({ name, networks, canMove, services }: GroupRow): string {
  const on = networks.length === 0 ? "" : `, on ${networks.join(", ")}`;
  const hasGap = services.some(({ way }) => way === "restart");
  const verdict = !canMove ? "can't move" : hasGap ? "has a gap" : "has no gap";
  const rows = services.map((service) => ({
    name: service.name,
    way: WAYS[service.way],
    gap: gapText(service),
    why: service.reasons.join("; "),
  }));
  return `${plainLine(`Group ${name}${on}: ${verdict}`)}\n${table(rows, SERVICE_COLUMNS)}`;
}

function gapText({ gap: { expectedMs, atMostMs } }: ServiceRow): string {
  if (expectedMs === 0) return "none";
  return `${Math.ceil(expectedMs / 1000)} to ${Math.ceil(atMostMs / 1000)} s`;
}

function listText(heading: string, remarks: readonly Remark[]): string {
  const lines = remarks.map((one) => `- ${remarkLine(one)}\n`);
  return `${heading}\n${lines.join("")}`;
}

function nextText({ nodes, sideBySide: { settings, init, join, ports } }: CheckReport): string {
  const outside = nodes.filter(({ inSkep }) => !inSkep).map(({ hostname }) => plainLine(hostname));
  const next = "skep migrate import";
  if (outside.length === 0) return `Skep runs on all nodes. Next: ${next}\n`;
  const isNew = outside.length === nodes.length;
  const pairs = Object.entries(settings).map(([key, value]) => `"${key}": ${value}`);
  const steps: readonly (readonly string[])[] = [
    ["Open these ports:", ...ports.map(({ port, between }) => `${port} ${between}`)],
    [
      "Install Skep, add this to /etc/skep/skepd.json, and run `systemctl restart skepd`:",
      pairs.join(", "),
    ],
    ...(isNew ? [["On this machine:", init]] : []),
    ...(nodes.length === 1
      ? []
      : [["On each other node, with the token of `skep join-token worker`:", join]]),
    ["On this machine:", next],
  ];
  const lines = steps.map((step, at) => `${at + 1}. ${step.join("\n     ")}\n`);
  return `To start Skep beside the Swarm on ${outside.join(", ")}:\n${lines.join("")}`;
}
