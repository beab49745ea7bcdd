/** The ledger has plain texts, and the answers have their commands all the same. */
import { expect, onTestFinished, test } from "vitest";
import { SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { listCommands } from "../../../shared/domain/api/listed-commands.ts";
import { advising, cmd } from "../../../shared/util/sentence.ts";
import { on, ProblemCluster } from "../../../test/features/problems/problem-cluster.ts";
import { problemListFor } from "../access/reads/own-problems.ts";
import { withCausesJoined } from "./causes.ts";
import { PROBLEMS } from "./feature.ts";
import { EMPTY_LEDGER, record, recordNotices, withAdvice } from "./ledger.ts";
import { OOM_KILLS } from "./oom-kills.ts";
import { sentence } from "./wording.ts";

const finding = (key, more = {}) => ({
  key,
  kind: "engine",
  title: key,
  cause: "Why.",
  severity: "warning",
  startedMs: 0,
  evidence: {},
  consequences: [],
  next: { text: advising`Run ${cmd`skep service restart ${key}`}.` },
  nodes: [],
  services: [],
  ...more,
});
const notice = (name, owner) => ({
  kind: "note",
  text: advising`See ${cmd`skep why ${name}`}.`,
  services: [],
  nodes: [],
  owner,
});
const ledgerOf = (findings, notices = []) => ({
  ...record(EMPTY_LEDGER, findings, 1_000, true),
  ...recordNotices(notices),
});
const listOf = ({ open, notices }) => ({ problems: open.map(({ problem }) => problem), notices });
const commandsOf = (answer) => JSON.parse(listCommands(answer)).map(({ command }) => command);
const answerOf = (ledger) => withAdvice(listOf(ledger), ledger);

test("a copy of the ledger has the same texts and commands", () => {
  const ledger = ledgerOf([finding("web")], [notice("db")]);
  const copy = JSON.parse(JSON.stringify(ledger));
  expect(commandsOf(ledger)).toEqual([]);
  expect(commandsOf(answerOf(copy))).toEqual(["skep service restart web", "skep why db"]);
  expect(JSON.stringify(answerOf(copy))).toBe(JSON.stringify(listOf(ledger)));
});

test("a problem that is no longer found keeps its commands until it ends", () => {
  const ledger = record(ledgerOf([finding("web")]), [], 2_000, true);
  expect(commandsOf(answerOf(ledger))).toEqual(["skep service restart web"]);
});

test("the texts of an older leader's ledger are searched", () => {
  const { open, notices } = ledgerOf([finding("web")], [notice("db")]);
  const older = { open: open.map(({ commands: _, ...entry }) => entry), notices };
  expect(commandsOf(answerOf(older))).toEqual(["skep service restart", "skep why db"]);
});

test("a stored error keeps its commands as a cause and as a consequence", () => {
  const services = [{ id: "web", name: "web" }];
  const effect = finding("web", {
    cause: sentence("it waits (`skep volume ls`)"),
    next: { text: "Look.", command: "skep why web" },
    explainedBy: ["engine"],
    services,
  });
  const joined = withCausesJoined([finding("root", { next: { text: "" }, services }), effect]);
  expect(commandsOf(answerOf(ledgerOf([effect])))).toEqual(["skep volume ls"]);
  expect(commandsOf(answerOf(ledgerOf(joined)))).toEqual(["skep volume ls", "skep why web"]);
});

test("a team gets no command of another team, even if its own texts contain one", () => {
  const ledger = ledgerOf(
    [finding("db", { kind: "update", owner: "other" }), finding("db2", { owner: "team" })],
    [notice("db", "other"), notice("db2", "team")],
  );
  const rights = { owners: new Map([["team", "shop"]]), seesAll: false };
  const answer = withAdvice(problemListFor(rights, listOf(ledger)), ledger);
  expect(commandsOf(answer)).toEqual(["skep service restart db2", "skep why db2"]);
});

test("a follower's route lists the commands, also from its file after a restart", async () => {
  const cluster = await ProblemCluster.withManagers();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  await cluster.create("web", on("a"));
  await cluster.run(12);
  const kills = new Map([[cluster.tasks("web")[0].id, { count: 1 }]]);
  cluster.views.publish(OOM_KILLS, new Map([["a", kills]]), life.signal);
  await cluster.setState("d", "down");
  await cluster.run(12);
  const { handler } = PROBLEMS.routes.find(({ path }) => path === "/skep/v1/problems");
  const ports = { store: cluster.store, views: { read: () => cluster.manager("c") } };
  const listed = async () =>
    commandsOf((await handler({ query: new Map(), caller: SKEPD }, ports)).value);
  const commands = ["skep node rm", "skep node replace host-d USER@HOST", "skep top"];
  expect(await listed()).toEqual(commands);
  cluster.leaderAnswers = false;
  cluster.restartManager("c");
  expect(await listed()).toEqual(commands);
});
