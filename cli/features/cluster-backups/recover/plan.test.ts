import { expect, test } from "vitest";
import { inProd } from "../../../../test/lib/addressed.ts";
import { checkChoices, planNodes, planVolumes, sourceOf, withOwnBackups } from "./plan.ts";
import { bringVolumesBack } from "./volumes-driver.ts";
import { closingText, dumpText, managerObstacle, planText } from "./words.ts";

const node = (ID: string, State = "silent", WasManager = false) => ({
  ID,
  Hostname: `host-${ID}`,
  Addr: "",
  State,
  WasManager,
});
const Snapshot = { ID: "5c", Time: "2026-03-02T10:00:00Z", Bytes: 1 };
const volume = (Name: string, more = {}) => ({
  Name,
  NodeIDs: ["a"],
  Services: [],
  Snapshot,
  ...more,
});
const folder = (Path: string, more = {}) => volume(`app:${Path}`, { Path, ...more });
const kinds = (Nodes, Volumes, choices = {}) =>
  planVolumes({ Nodes, Volumes }, planNodes(Nodes, choices)).map(({ kind }) => kind);

test.each([
  ["nothing answers", "silent", {}, "restore"],
  ["another node's address answers", "answers", {}, "wait"],
  ["that node is declared lost", "answers", { lost: ["HOST-B"] }, "restore"],
  ["a manager that answers as itself is declared lost", "manages", { lost: ["b"] }, "wait"],
  ["a silent node is declared alive", "silent", { alive: ["host-b"] }, "wait"],
  ["this machine replaces only another node", "silent", { only: ["host-b"] }, "wait"],
])("a volume's backup, if %s", (_, state, choices, kind) => {
  expect(kinds([node("a"), node("b", state)], [volume("data")], choices)).toEqual([kind]);
});

test("a state is not restored while a manager may have a newer one", () => {
  const obstacle = (state, choices = {}) =>
    managerObstacle(planNodes([node("a", state, true)], choices));
  expect(obstacle("manages")).toContain("still manages");
  expect(obstacle("answers")).toContain("--lost host-a");
  expect(obstacle("answers", { lost: ["host-a"] })).toBeUndefined();
  expect(obstacle("silent")).toBeUndefined();
});

test("a mistyped name declares no node lost", () => {
  expect(() => checkChoices({ Nodes: [node("a")] }, { alive: ["host-x"] })).toThrow(
    "expected one of the missing nodes: host-a",
  );
});

test("folders inside others come back after those, from their own backups if they have any", () => {
  const none = { Snapshot: undefined };
  const Volumes = [
    folder("/srv/app/own"),
    folder("/srv/app/part", none),
    folder("/srv/app/other", { ...none, NodeIDs: ["b"] }),
    volume("app:ro:/etc/application", { ...none, Path: "/etc/application" }),
    folder("/srv/app"),
  ];
  const Nodes = [node("a"), node("b")];
  expect(planVolumes({ Nodes, Volumes }, planNodes(Nodes, {}))).toMatchObject([
    { kind: "folder", without: ["/srv/app/own"] },
    { kind: "folder", inside: "app:/srv/app" },
    { kind: "part" },
    { kind: "wait", reason: "it has no backup" },
    { kind: "read-only" },
  ]);
});

test("no snapshot is restored that is in doubt, and no folder around it stands in for it", () => {
  const Volumes = [
    folder("/srv"),
    folder("/srv/pg", { Snapshot: undefined, IsFaulty: true }),
    volume("data", { Choices: [Snapshot] }),
  ];
  expect(kinds([node("a")], Volumes)).toEqual(["folder", "wait", "ask"]);
});

test("a folder gets another one's files if it has no backup, or the same path", () => {
  const Volumes = [
    folder("/srv"),
    volume("web:/srv", { Path: "/srv" }),
    folder("/srv/own"),
    folder("/srv/part", { Snapshot: undefined }),
  ];
  const Nodes = [node("a")];
  const steps = planVolumes({ Nodes, Volumes }, planNodes(Nodes, {}));
  const sources = steps.map((step) => sourceOf(step, steps));
  expect(sources).toEqual([undefined, "app:/srv", undefined, "web:/srv"]);
});

test.each([
  ["the newest snapshot", {}, "", "web:/srv"],
  ["the snapshot that a person has named", {}, "app:/srv", "app:/srv"],
  ["that one, without a question about the other", { Choices: [Snapshot] }, "app:/srv", "app:/srv"],
])("a folder of two services is restored once, from %s", async (_, doubt, taken, restored) => {
  const newer = { Path: "/srv", Snapshot: { ...Snapshot, Time: "2026-03-03T10:00:00Z" }, ...doubt };
  const [Nodes, Volumes] = [[node("a")], [folder("/srv"), volume("web:/srv", newer)]];
  const steps = planVolumes({ Nodes, Volumes }, planNodes(Nodes, {}), ({ Name }) => Name === taken);
  const [folders, printed] = [[], []];
  const call = async (path, { body }) => (path.endsWith("/folder") ? folders.push(body.Name) : {});
  const context = { api: () => ({ call }), note() {}, write: (text) => printed.push(text) };
  expect(await bringVolumesBack(context, { node: "n", steps, mayStart: () => false })).toEqual([]);
  expect(folders).toEqual([restored]);
  expect(printed[1]).toContain(`with the backup of ${restored}`);
});

test("a folder of two services stays empty until a person has chosen for the one in doubt", () => {
  const Volumes = [folder("/srv"), volume("web:/srv", { Path: "/srv", Choices: [Snapshot] })];
  expect(kinds([node("a")], Volumes)).toEqual(["wait", "ask"]);
});

function planned(Volumes, isTaken) {
  const survey = { Nodes: [node("a")], Volumes, Unsaved: [] };
  const nodes = planNodes(survey.Nodes, {});
  const steps = planVolumes(survey, nodes, isTaken);
  return { steps, text: planText(survey, nodes, steps, Date.parse(Snapshot.Time)) };
}
const shared = (service: string, more = {}) => volume(`${service}:/srv`, { Path: "/srv", ...more });

test("the plan promises one restore of a shared folder, and names it to every other service", () => {
  const { text } = planned([shared("app"), shared("web"), shared("cron")]);
  expect(text.match(/restore$/gm)).toHaveLength(1);
  expect(text.match(/use the files of app:\/srv$/gm)).toHaveLength(2);
});

test("a snapshot that is named by the path is no fault of the other service's backups", () => {
  const lacking = { Snapshot: undefined, IsFaulty: true, Note: "no snapshot begins with 5c" };
  const { steps, text } = planned([shared("app", lacking), shared("web")], () => true);
  expect(withOwnBackups(steps)).toMatchObject([{ kind: "folder", volume: { Name: "web:/srv" } }]);
  expect(text).not.toMatch(/can't be read|no snapshot/);
});

test("of two snapshots that are named for one folder, none is restored", () => {
  const { steps } = planned([shared("app"), shared("web")], () => true);
  const waits = { kind: "wait", reason: expect.stringContaining("Name only one") };
  expect(steps).toMatchObject([waits, waits]);
});

test("each command of the closing text reaches the cluster", () => {
  const Nodes = [node("a"), node("b"), node("c")];
  const survey = { Self: { ID: "n" }, Nodes, Hosts: [], FloatingAddresses: [], Unsaved: [] };
  const waiting = [{ volume: volume("data"), reason: dumpText(volume("data")) }];
  const text = closingText(survey, planNodes(Nodes, {}), ["x", "y"], waiting, String);
  expect(inProd(text).match(/\w+ --context prod [^`\n]*/g)).toEqual([
    "docker --context prod volume inspect data",
    "skep --context prod recover --start data",
    "skep --context prod recover",
    "skep --context prod volume forget NAME",
    "docker --context prod swarm join-token manager",
    "docker --context prod node update --label-rm x --label-rm y n",
    "docker --context prod node rm b c",
    "skep --context prod status",
  ]);
});

const NONE = { Snapshot: undefined };
const DOUBTED = { Choices: [Snapshot] };
const FAULTY = { ...NONE, IsFaulty: true, Note: "wrong password" };
const TAKES_WEB = { take: ["web:/srv"] };

// Each row gives the step of its first volume, or a part of the reason to wait.
test.each([
  ["A: a dump", [volume("data", { Dump: "restored", Move: "m" })], { alive: ["a"] }, "dump"],
  ["B: under way", [volume("data", { Move: "m" })], { alive: ["a"] }, "restore"],
  ["C: its own node", [volume("data", DOUBTED)], { alive: ["a", "b"] }, "host-a may have newer"],
  ["C: another node", [volume("data")], { alive: ["b"] }, "host-b may have newer"],
  ["D: not replaced", [volume("data", DOUBTED)], { only: ["b"] }, "--only leaves it"],
  ["E: in doubt", [volume("data", { ...FAULTY, ...DOUBTED })], {}, "ask"],
  ["F: faulty", [shared("app", FAULTY), shared("web")], {}, "wrong password"],
  ["G: a twin in doubt", [shared("app"), shared("web", DOUBTED)], {}, "web:/srv has the same"],
  ["H: taken twice", [shared("a"), shared("b")], { take: ["a:/srv", "b:/srv"] }, "Name only one"],
  ["I: a volume", [volume("data")], {}, "restore"],
  ["I: its node is removed", [volume("data", { NodeIDs: ["x"] })], { only: ["b"] }, "restore"],
  ["I: taken beside a twin in doubt", [shared("web"), shared("app", DOUBTED)], TAKES_WEB, "folder"],
  ["I: in doubt, but yields", [shared("app", DOUBTED), shared("web")], TAKES_WEB, "folder"],
  ["J: faulty, but yields", [shared("app", FAULTY), shared("web")], TAKES_WEB, "part"],
  ["J: inside another", [folder("/srv/a", NONE), folder("/srv")], {}, "part"],
  ["K: only read", [shared("app:ro", NONE)], {}, "read-only"],
  ["L: no backup", [volume("data", { ...NONE, Note: "no label" })], {}, "no backup: no label"],
])("%s", (_name, Volumes, { take = [], ...choices }, expected) => {
  const Nodes = [node("b"), node("a")];
  const isTaken = ({ Name }) => take.includes(Name);
  const steps = planVolumes({ Nodes, Volumes }, planNodes(Nodes, choices), isTaken);
  const { kind, reason } = steps.find((step) => step.volume === Volumes[0]);
  expect(reason ?? kind).toContain(expected);
});
