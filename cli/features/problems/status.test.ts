import { describe, expect, test } from "vitest";
import { ENCRYPT_COMMAND } from "../../../shared/domain/network/public-links.ts";
import { changesBetween, noticesBetween } from "./changes.ts";
import { evidenceTable } from "./evidence-text.ts";
import { lossLines, statusLines } from "./status-text.ts";

const NOW = Date.parse("2026-01-02T03:04:05Z");
const PIPE = { hasColours: false, columns: Number.POSITIVE_INFINITY };

const crash = {
  id: "crash",
  kind: "crash-loop",
  severity: "critical",
  title: "shop_web keeps crashing",
  cause: "Its process exits with code 3 after about 40 s, and has done so four times.",
  startedMs: NOW - 240_000,
  evidence: {
    task: "shop_web.1",
    exitCode: 3,
    outOfMemory: true,
    healthOutput: "curl: (7) refused\n",
    logLines: ["starting", "\u001b[31mno database\u001b[0m"],
    deploy: { version: 5, atMs: NOW - 300_000, by: "root", changed: ["image shop:4 → shop:5"] },
  },
  consequences: [{ text: "shop_web runs 0 of 1 replicas" }],
  next: { text: "Go back to version 4.", command: "skep service rollback shop_web" },
  services: [],
  nodes: [],
};
const disk = { ...crash, id: "disk", severity: "warning", title: "a's disk fills", evidence: {} };
const statusOf = (problems, more = {}) => ({
  list: { cluster: "prod", atMs: NOW, problems },
  leader: "a",
  ...more,
});

const verdict = (name, state, ready, wanted, reason = "") => {
  const isOk = ["well", "asleep", "ended"].includes(state);
  return { id: name, name, state, isOk, reason, ready, wanted };
};
const judged = (services, problems = []) => ({ list: { ...statusOf(problems).list, services } });

test.each([
  [["shop"], "✔ All is well in shop of cluster prod."],
  [[], "? No stack of cluster prod was handed over to this login yet."],
])("a team's verdict speaks only of the stacks %j", (stacks, line) => {
  expect(statusLines({ list: { ...statusOf([]).list, stacks } }, PIPE)).toEqual([line]);
});

test("a calm cluster gets a verdict and a summary", () => {
  const node = (Availability, ManagerStatus) => ({
    Spec: { Availability },
    Status: { State: "ready" },
    ManagerStatus,
  });
  const summary = {
    nodes: [node("active", { Reachability: "reachable" }), node("drain")],
    services: [
      { ID: "web", Spec: { Labels: { "com.docker.stack.namespace": "shop" } } },
      { ID: "job", Spec: { Mode: { ReplicatedJob: {} } } },
    ],
  };
  const { list } = judged([
    verdict("job", "well", 1, 5),
    verdict("mail", "asleep", 0, 0),
    verdict("seed", "ended", 0, 1),
    verdict("web", "well", 3, 3),
  ]);
  expect(statusLines(statusOf([], { list, summary }), PIPE)).toEqual([
    "✔ All is well in cluster prod.",
    "  Nodes:    2 of 2 ready, 1 drained",
    "  Managers: 1 of 1 reachable, a leads",
    "  Services: 4 (1 stack), 3 of 3 replicas running",
    "  Ended:    seed",
    "  Asleep:   mail",
  ]);
});

test.each([
  [{}, "the cluster has no backup off its machines (`skep backup to PLACE`)"],
  [
    { volumes: 3, unsaved: 3, unsavedNames: ["a", "b\nc"], isClusterScheduled: true },
    "no backup of volumes a, b c and 1 more; the cluster has no backup off its machines yet",
  ],
  [
    { volumes: 1, cluster: { takenMs: NOW - 240_000 } },
    "every volume has a backup; the cluster's backup off its machines is 4 minutes old",
  ],
  [
    { cluster: { takenMs: NOW - 240_000, mayBeOnCluster: true } },
    "the cluster's backup is 4 minutes old, but may be stored on its own machines",
  ],
])("one line says what has no backup, and is no problem: %j", (coverage, text) => {
  const list = { ...statusOf([]).list, backups: { volumes: 0, unsaved: 0, ...coverage } };
  expect(statusLines({ list }, PIPE)).toEqual([expect.stringMatching(/^✔/), `  Backups:  ${text}`]);
});

test.each([
  ["starting", "… web is starting in cluster prod."],
  ["updating", "… web is updating in cluster prod."],
  ["degraded", "? No problem so far in cluster prod, but web is degraded."],
])("all is not well while a service is %s", (state, headline) => {
  const status = judged([verdict("db", "well", 1, 1), verdict("web", state, 1, 2, "it waits")]);
  const lines = statusLines({ ...status, summary: { nodes: [], services: [] } }, PIPE);
  expect(lines.slice(0, 2)).toEqual([headline, `  web is ${state} (1 of 2 replicas): it waits`]);
  expect(lines.at(-1)).toContain("2 of 3 replicas running");
});

test("names the worst ten services beside problems, except those that a problem explains", () => {
  const starting = Array.from({ length: 12 }, (_, at) => verdict(`s${at}`, "starting", 0, 1));
  const explained = { ...verdict("web", "down", 0, 1), problem: "crash" };
  const lines = statusLines(
    judged([...starting, explained, verdict("z", "down", 0, 1)], [crash]),
    PIPE,
  );
  expect(lines[1]).toBe("  z is down (0 of 1 replica)");
  expect(lines.slice(11, 13)).toEqual(["  and 3 more, which --json lists", ""]);
});

test("all is not well while a manager is silent, even before the list names it", () => {
  const ManagerStatus = { Reachability: "unreachable" };
  const nodes = [{ Spec: {}, Status: { State: "ready" }, ManagerStatus }];
  const [headline] = statusLines(statusOf([], { summary: { nodes, services: [] } }), PIPE);
  expect(headline).toBe("? No problem so far in cluster prod, but a node is not answering.");
});

test("a problem has its start, cause, evidence, consequences and next step", () => {
  expect(statusLines(statusOf([crash]), PIPE)).toEqual([
    "✘ 1 critical problem in cluster prod.",
    "",
    "CRITICAL: shop_web keeps crashing",
    "  Since:    4 minutes ago, 2026-01-02T03:00:05Z",
    `  Cause:    ${crash.cause}`,
    "  Task:     shop_web.1, exit code 3, out of memory",
    "  Health:   | curl: (7) refused",
    "  Log:      | starting",
    "            | no database",
    "  Deploy:   version 5 by root, 5 minutes ago: image shop:4 → shop:5",
    "  Effects:  shop_web runs 0 of 1 replicas",
    "  Next:     Go back to version 4.",
    "            skep service rollback shop_web",
  ]);
});

test("what users notice comes first, and the notices stand below the problems", () => {
  const impact = { summary: "shop.example.com is down", outlook: "You need to act." };
  const status = statusOf([{ ...crash, impact }]);
  const list = { ...status.list, needReboot: [{ id: "a", name: "a" }] };
  const lines = statusLines({ ...status, list }, PIPE);
  expect(lines.slice(2, 4)).toEqual([
    "CRITICAL: shop.example.com is down. shop_web keeps crashing",
    "  Outlook:  You need to act.",
  ]);
  expect(lines.at(-1)).toMatch(/^ {2}Reboot: {3}needed by a/);
});

test.each([
  [[disk], "! 1 warning in cluster prod."],
  [[crash, disk, disk], "✘ 1 critical problem and 2 warnings in cluster prod."],
])("the verdict counts by severity", (problems, verdict) => {
  expect(statusLines(statusOf(problems), PIPE)[0]).toBe(verdict);
});

test("a narrow terminal gets every word, and the command in one piece", () => {
  const long = { ...crash, evidence: { logLines: ["x".repeat(70)] } };
  const lines = statusLines(statusOf([long]), { hasColours: false, columns: 48 });
  expect(lines.filter((line) => line.length > 48)).toEqual([]);
  expect(lines.join(" ").replace(/ +/g, " ")).toContain(crash.cause);
  expect(lines.join("").match(/x{2,}/g).join("")).toHaveLength(70);
  expect(lines.at(-1).trim()).toBe(crash.next.command);
});

test("a narrow terminal gets a choice with one whole command a line", () => {
  const [restore, forget] = [
    "skep volume restore data --snapshot 1a2b3c4d --home-is-off",
    "skep volume forget data",
  ];
  const alternatives = [
    { command: restore, text: "Restore the backup." },
    { command: forget, text: "Start empty.", loses: "all that was ever written to it" },
  ];
  const nextLines = (next) => {
    const lines = statusLines(statusOf([{ ...crash, next }]), { hasColours: false, columns: 48 });
    return lines.slice(lines.findIndex((line) => line.includes("Next:")));
  };
  const text = `If it is off: \`${restore}\`. Or else wait.`;
  expect(nextLines({ text, intro: "It is off.", alternatives })).toEqual([
    "  Next:     It is off. Choose one:",
    "            1. Restore the backup.",
    `               ${restore}`,
    "            2. Start empty. This loses all that",
    "               was ever written to it.",
    `               ${forget}`,
  ]);
  // A leader of 0.4.0 sends only the paragraph.
  expect(nextLines({ text })).toEqual([
    "  Next:     If it is off:",
    `            \`${restore}\`.`,
    "            Or else wait.",
  ]);
});

test("no text forges or erases a line", () => {
  const evil = "a\nCRITICAL: forged\r\u001b[2K\u202e";
  const deploy = { version: 1, atMs: NOW, by: evil, changed: [evil] };
  const evidence = { task: evil, healthOutput: evil, logLines: [evil], deploy };
  const next = { text: evil, command: evil };
  const consequences = [{ text: evil }];
  const problem = { ...crash, title: evil, cause: evil, evidence, consequences, next };
  const services = [verdict(evil, "down", 0, 1, evil), verdict(evil, "asleep", 0, 0)];
  const list = { cluster: evil, atMs: NOW, problems: [problem], services };
  const lines = statusLines({ list }, PIPE);
  expect(lines.join("")).not.toMatch(/[\p{Cc}\u202e]/u);
  expect(lines.filter((line) => /^\s*CRITICAL/.test(line))).toHaveLength(1);
});

describe("a watch", () => {
  test("says what began and ended, then the verdict", () => {
    const changes = changesBetween(statusOf([crash]), statusOf([disk]), PIPE);
    expect(changes.map(([first]) => first)).toEqual([
      "ENDED after 4 minutes: shop_web keeps crashing",
      "WARNING: a's disk fills",
      "! 1 warning in cluster prod.",
    ]);
  });

  test("is silent while a problem only counts further, and speaks when it gets worse", () => {
    const changed = (change) =>
      changesBetween(statusOf([disk]), statusOf([{ ...disk, ...change }]), PIPE);
    expect(changed({ cause: "It is 91 % full." })).toEqual([]);
    expect(changed({ severity: "critical" })[0][0]).toBe("CRITICAL: a's disk fills");
  });

  test("says when a service gets into another state, but not each step of its pull", () => {
    const pulling = (mb) => judged([verdict("web", "starting", 0, 1, `pulling image: ${mb} MB`)]);
    expect(changesBetween(judged([]), pulling(1), PIPE)).toEqual([
      [
        "… web is starting in cluster prod.",
        "  web is starting (0 of 1 replica): pulling image: 1 MB",
      ],
    ]);
    expect(changesBetween(pulling(1), pulling(2), PIPE)).toEqual([]);
  });

  test("does not take an empty list for a verdict while it is settling", () => {
    const settling = { list: { ...statusOf([]).list, settling: true } };
    expect(changesBetween(statusOf([]), settling, PIPE)[0][0]).toContain("No verdict yet");
    expect(changesBetween(settling, statusOf([]), PIPE)[0][0]).toContain("All is well");
  });

  const well = { status: statusOf([]) };
  const lost = { ...well, failure: "refused" };
  const ledBy = (leader) => ({ status: statusOf([], { leader }) });
  const elected = "The managers have elected b as their leader.";
  test.each([
    ["nothing", well, well, []],
    ["a lost connection", well, lost, ["No answer, asking again: refused"]],
    ["a connection that stays lost", lost, lost, []],
    ["an election", well, ledBy("b"), [elected]],
    ["a lost leader", well, ledBy(undefined), ["The managers have no leader."]],
    ["a manager that is back", lost, ledBy("b"), ["The manager answers again.", elected]],
  ])("reports %s", (_name, before, after, notices) => {
    expect(noticesBetween(before, after)).toEqual(notices);
  });
});

test("the notice on failover leaves the headline as it is", () => {
  const text = "the cluster can't lose a or b (one more loss ends the quorum)";
  const status = { list: { ...statusOf([]).list, indispensable: { nodes: ["a", "b"], text } } };
  expect(statusLines(status, PIPE)).toEqual([
    expect.stringMatching(/^✔ All is well/),
    `  Failover: ${text}; see \`skep status --without NODE\``,
  ]);
});

test("lists the costs of a loss by kind, the gravest first, as plain text", () => {
  const costs = [
    { kind: "volumes", text: "volume data has no backup" },
    { kind: "down", text: "db would run 0 of 1 replica" },
    { kind: "down", text: "x\u001b[2J" },
  ];
  expect(lossLines({ headline: "the cluster can't lose a", costs }, PIPE)).toEqual([
    "The cluster can't lose a.",
    "  Down:     db would run 0 of 1 replica",
    expect.not.stringContaining("\u001b"),
    "  Volumes:  volume data has no backup",
  ]);
});

test("a notice leaves the verdict green, and stands below the problems", () => {
  const linesOf = (problems) =>
    statusLines({ list: { ...statusOf(problems).list, notices: [{ text: "A\nB." }] } }, PIPE);
  expect(linesOf([])).toEqual(["✔ All is well in cluster prod.", "  Notice:   A B."]);
  expect(linesOf([disk]).at(-1)).toBe("  Notice:   A B.");
});

test("plain networks between public addresses take the place of the green headline", () => {
  const title = "The network ingress is not encrypted between public addresses";
  const notices = [{ kind: "plain-networks", title, command: ENCRYPT_COMMAND, text: "More." }];
  expect(statusLines({ list: { ...statusOf([]).list, notices } }, PIPE)[0]).toBe(
    `! ${title} in cluster prod. Run \`skep settings set network-encryption on\`.`,
  );
});

test("the evidence has one line for equal results, with the greatest age", () => {
  const path = { kind: "path", node: { id: "a", name: "a" }, state: "ok" };
  const text = evidenceTable([
    { ...path, subject: "b", ageMs: 2_000 },
    { ...path, subject: "c", ageMs: 9_000 },
    { ...path, subject: "d", state: "failing", detail: "no answer" },
  ]);
  expect(text.split("\n")).toEqual([
    "NODE   EVIDENCE      STATE     LAST WORKED     DETAIL",
    "a      paths: b, c   ok        9 seconds ago",
    "a      paths: d      failing   -               no answer",
    "",
  ]);
});
