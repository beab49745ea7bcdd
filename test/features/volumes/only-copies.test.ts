/** Gives each command of `skep` a verdict: can it delete an only copy, and what is its yes then? */

import { describe, expect, test } from "vitest";
import { programFor } from "../../../cli/program/program.ts";
import { Operator, SERVICE } from "./data-model/operator.ts";
import { STACK } from "./data-model/project/compose-file.ts";

const REMOVED = [`stack rm ${STACK}`];
const MOVED_BACK = ["volume move data host-c", "volume use data host-b"];
const UNPAUSED = [
  `service update -d --label-add skep.backup.pause=off ${SERVICE}`,
  "volume backup data",
];
const PAIR = ["service create -d --name pair --replicas 2 --mount type=volume,dst=/cache app"];

/** The command, its arguments, its yes, and the commands that set the scene. */
const NEEDS_A_YES = [
  ["volume rm", "data", "--yes", REMOVED],
  ["volume discard", "data", "--yes", MOVED_BACK],
  ["volume restore", "data", "--yes", UNPAUSED],
  ["down", `--volumes -p ${STACK}`, "--yes", []],
  ["service restart", "-d pair", "--yes", PAIR],
  ["restart", "-d pair", "--discard-anon-volumes", PAIR],
  ["stop", "-d pair", "--discard-anon-volumes", PAIR],
];

/** These need machines, files or an ended container, so their own tests play them. */
const NEEDS_A_YES_ELSEWHERE = {
  start: "--discard-anon-volumes",
  leave: "--force",
  "backup create": "--force",
  "backup export": "--force",
  "backup restore": "--yes",
  "node retire": "--abandon-data",
  "node replace": "--abandon-data",
  "migrate finish": "--yes",
};

const DELETES_NO_ONLY_COPY = {
  "only reads": `ps, logs, status, top, events, trace, why, diff, plan, audit, info, version,
    __complete, completion, forward, ui, ui token ls, service ls, service inspect, service ps, service logs,
    service history, stack ls, stack ps, stack history, autoscale ls, cron ls, cron history,
    secret ls, secret history, secret inspect, config ls, config history, config inspect, image ls,
    volume ls, volume moves, volume snapshots, network doctor, http ls, http edges, http ca,
    http password, http claim ls, http address ls, backup check, backup ls, backup sheet, node ls, node inspect,
    node ps, settings ls, settings get, notify ls, migrate check, migrate status, raft status,
    raft check, context show, access ls, access inspect, access whoami,
    env ls, env export, preview ls, http logs`,
  "only adds, and refuses a name that is taken": `volume import, volume extract, service create,
    secret create, config create, migrate import, init, join, setup, node add, recover, local up`,
  "sets aside what it replaces": `volume move, volume use, migrate move, migrate back, raft repair,
    secret set, config set`,
  "replaces or removes only the variables that the user names or confirms": `env import, env set,
    env rm`,
  "leaves the data on their node": `service rm, stack rm, node rm, volume forget, volume leave,
    service accept-data`,
  "replaces tasks, which keep their volumes": `up, scale, service update, service scale,
    service rollback, stack deploy, stack rollback, update promote, update resume, update abort,
    update pause, autoscale pin, autoscale unpin, rebalance, node update, node reboot, upgrade`,
  "runs the user's own command": "exec, run, cron run",
  "writes backups, and thins out only earlier ones": `volume backup, backup now, backup schedule,
    backup to, backup drill`,
  "removes what is built or given again, and what no service uses": `image push, image prune,
    image rm, secret rm, config rm, local down`,
  "changes a setting, a role or a key": `settings set, cron pause, cron resume, http trust,
    http claim rm, http acme, http address add, http address rm, node promote, node demote, notify add, notify rm,
    notify test, raft resume, context use, context update, context clear, login, ui token create,
    ui token rm, access listen, access create, access trust, access update, access grant,
    access hand-over, access rm, access confirm, join-token, reconnect, unlock, unlock-key,
    preview enable, preview disable`,
  "deletes a preview, whose data are a copy that is meant to expire": "preview rm",
};

/** Returns the commands that do something themselves. The settings count as one. */
function commandsBelow(parent, words = []) {
  return parent.commands.flatMap((command) => {
    const name = [...words, command.name()].join(" ");
    if (name === "settings set" || command.commands.length === 0) return [[name, command]];
    const own = command._actionHandler ? [[name, command]] : [];
    return [...own, ...commandsBelow(command, [name])];
  });
}

const COMMANDS = new Map(commandsBelow(programFor({})));

async function played(lines) {
  const operator = await Operator.start("plain");
  for (const line of lines) {
    const { exitCode, text } = await operator.type(`skep ${line}`);
    expect(exitCode, text).toBe(0);
    await operator.sleep(5);
  }
  return operator;
}

const volumesOf = ({ cluster }) =>
  cluster.hosts.map(({ machine }) => [...machine.engineVolumes.keys()]);

test("each command has exactly one verdict", () => {
  const judged = [
    ...NEEDS_A_YES.map(([name]) => name),
    ...Object.keys(NEEDS_A_YES_ELSEWHERE),
    ...Object.values(DELETES_NO_ONLY_COPY).flatMap((names) => names.split(/,\s+/)),
  ];
  expect(judged.toSorted()).toEqual([...COMMANDS.keys()].toSorted());
});

test.for(Object.entries(NEEDS_A_YES_ELSEWHERE))("skep %s has %s", ([name, yes]) => {
  expect(COMMANDS.get(name).options.map(({ long }) => long)).toContain(yes);
});

describe("in a script", () => {
  test.for(NEEDS_A_YES)("skep %s %s needs %s", async ([name, words, yes, scene]) => {
    const operator = await played(scene);
    const tasks = () => operator.cluster.store.view((tx) => [...tx.all("task")]);
    const before = [volumesOf(operator), tasks()];
    const refusal = await operator.type(`skep ${name} ${words}`);
    expect(refusal.exitCode).not.toBe(0);
    expect(refusal.text).toMatch(
      /--yes|--accept (?:only-copy|doubtful-snapshot)|--discard-anon-volumes/,
    );
    await operator.sleep(5);
    expect([volumesOf(operator), tasks()]).toEqual(before);
    const { exitCode, text } = await operator.type(`skep ${name} ${yes} ${words}`);
    expect(exitCode, text).toBe(0);
    await operator.sleep(5);
    expect([volumesOf(operator), tasks()]).not.toEqual(before);
  });

  test("an old copy whose writes the home has needs no yes", async () => {
    const operator = await played(["volume move data host-c", "volume discard data"]);
    expect(volumesOf(operator)).toEqual([[], [], ["data"]]);
  });

  test("an empty volume needs no yes, but stays if another volume of the command needs one", async () => {
    const operator = await played(REMOVED);
    const { signal } = new AbortController();
    const { engine } = operator.cluster.host("c").machine;
    await operator.cluster.during(engine.create("blank", { labels: {}, options: {} }, signal));
    expect((await operator.type("skep volume rm blank data")).exitCode).toBe(1);
    expect(volumesOf(operator)).toEqual([[], ["data"], ["blank"]]);
    expect((await operator.type("skep volume rm blank")).exitCode).toBe(0);
    expect(volumesOf(operator)).toEqual([[], ["data"], []]);
  });
});

test.for([
  ["remove", [...REMOVED, "volume ls"]],
  ["discard", MOVED_BACK],
])("the API's %s needs guard=accept", async ([action, scene]) => {
  const { terminal, cluster } = await played(scene);
  const post = (query) =>
    cluster.during(terminal.api.call(`/skep/v1/volumes/data/${action}`, { method: "POST", query }));
  await expect(post({})).rejects.toThrow("accept=only-copy in the API");
  expect((await post({ guard: "accept" })).Copies).toHaveLength(1);
});
