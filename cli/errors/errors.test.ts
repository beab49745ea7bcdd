import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { refusalIn } from "../../shared/domain/api/docker-api.ts";
import { SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { sh } from "../../shared/util/command-line.ts";
import { connectionFailure, reasonOf } from "../base/system-errors.ts";
import { errorOf } from "../connection/api-client.ts";
import { addressed } from "../program/addressed.ts";
import { programFor } from "../program/program.ts";
import { explainRefusal } from "./explain-driver.ts";

const [NODE, TWIN] = ["n".repeat(25), "t".repeat(25)];
const ANSWERS = {
  "/services": [{ Spec: { Name: "web" } }, { Spec: { Name: "shop_db" } }],
  "/nodes": [
    { ID: NODE, Description: { Hostname: "berlin" } },
    { ID: TWIN, Description: { Hostname: "twin" } },
    { ID: "other", Description: { Hostname: "twin" } },
  ],
  "/info": { Swarm: { RemoteManagers: [{ Addr: "10.0.0.2:2377" }, { Addr: "10.0.0.1:2377" }] } },
};
const context = { api: () => ({ call: async (path) => ANSWERS[path] }) };

async function explain(words: string, message: string): Promise<string> {
  let command = programFor(context);
  for (const word of words.split(" ")) {
    const next = command.commands.find((one) => one.name() === word);
    if (next === undefined) command.args = [word];
    else command = next;
  }
  return String(await explainRefusal(context, errorOf(refusalIn(message, 400)), command));
}

test.each([
  [
    "service create",
    'TaskTemplate.ContainerSpec.DNSConfig.Nameservers[0]: "x": expected an IP address',
    '--dns: invalid value "x": expected an IP address',
  ],
  [
    "service update",
    'TaskTemplate.ContainerSpec.Mounts[0].Target: must be an absolute path: "rel"',
    '--mount-add: must be an absolute path: "rel"',
  ],
  [
    "service create",
    "Resources.MemorySwappiness: 200: expected 0 to 100",
    '--memory-swappiness: invalid value "200": expected 0 to 100',
  ],
  [
    "service scale",
    "Mode.Replicated.Replicas: 9999999: expected at most 1000000",
    'replicas: invalid value "9999999": expected at most 1000000',
  ],
  [
    "service create",
    'Labels["skep.scale"]: "a: b": expected a range',
    'label skep.scale: invalid value "a: b": expected a range',
  ],
  ["node update", 'Role: "x": expected worker', '--role: invalid value "x": expected worker'],
  ["secret create", 'Name: "a b": invalid name', 'name: invalid value "a b": invalid name'],
  [
    "up",
    "Spec.Services: the stack has 501: expected 500",
    "services: the stack has 501: expected 500",
  ],
  ["ps", "filters: invalid filter 'x'", "--filter: invalid filter 'x'"],
])("%s names what was typed instead of the field in %s", async (words, message, shown) => {
  expect(await explain(words, message)).toBe(shown);
});

test.each([
  ["why", "service wbe not found", "Did you mean web? `skep service ls` lists the services."],
  ["why", "service db not found", "Did you mean shop_db? `skep service ls` lists the services."],
  ["node rm", "node paris not found", "not found. `skep node ls` lists the nodes."],
  ["service create", "secret not found: x", "x. `skep secret ls` lists the secrets."],
  ["secret create", "secret $1 already exists", "`skep secret set '$1'` gives it new data."],
  ["node rm", `node ${NODE} is not down and can't be removed`, "on berlin first, or add --force."],
  ["node rm", `node ${TWIN} is not down and can't be removed`, `${TWIN} first, or add --force.`],
  ["exec wbe", "No such container: wbe", "task wbe. `skep ps` lists the tasks."],
  ["status", SWARM_TEXTS.notActive, "`skep setup USER@HOST` makes one."],
  ["ps", SWARM_TEXTS.locked, "Please use `skep unlock` to unlock it."],
  ["ps", SWARM_TEXTS.noLeader, "`skep status` says which managers are missing."],
  [
    "status",
    SWARM_TEXTS.notManager,
    "on a manager (10.0.0.1, 10.0.0.2), or from here: `skep -H ssh://10.0.0.1 status`",
  ],
])("%s gives a next step after %s", async (words, message, end) => {
  expect((await explain(words, message)).slice(-end.length)).toBe(end);
});

test("names the flag of the part of a field that is refused", async () => {
  const reason = { kind: "bad-field", field: "Limits", part: "NanoCPUs" };
  const body = JSON.stringify({ message: "Limits: invalid cpu value 0", reason });
  expect(await explain("service create", body)).toBe("--limit-cpu: invalid cpu value 0");
});

test("a locked manager is unlocked by the way that has reached it", async () => {
  const remote = { ...context, address: (line) => line.replace("skep", "skep -H ssh://b") };
  const refusal = errorOf(refusalIn(SWARM_TEXTS.locked, 400));
  const text = await explainRefusal(remote, refusal, programFor(remote));
  expect(text).toContain("`skep -H ssh://b unlock`");
});

test.each([
  [
    "a command in which a name replaces an id",
    { message: `node ${NODE} is down; run \`${sh`skep node rm ${NODE}`}\`` },
    "node berlin is down; run `skep -H ssh://b node rm berlin`",
  ],
  [
    "a command in the refusal of a field",
    {
      message: `Role: "x": see \`${sh`skep node inspect ${NODE}`}\``,
      reason: { kind: "bad-field", field: "Role" },
    },
    'role: invalid value "x": see `skep -H ssh://b node inspect berlin`',
  ],
  [
    "the next step",
    { message: `node ${NODE} is a manager`, reason: { kind: "node-is-manager", node: NODE } },
    "node berlin is a manager. Run `skep -H ssh://b node demote berlin` first.",
  ],
])("%s gets the reader's flags once", async (_name, refusal, expected) => {
  const address = (line) => line.replace("skep", "skep -H ssh://b");
  const advise = (text) => addressed(text, address);
  const remote = { ...context, address, advise };
  const error = errorOf({ status: 400, ...refusal });
  expect(advise(await explainRefusal(remote, error, programFor(remote)))).toBe(expected);
});

test("a file's error has none of Node's codes", () => {
  const reasonFor = (path: string): string | undefined => {
    try {
      readFileSync(path);
    } catch (error) {
      return reasonOf(error);
    }
  };
  expect(reasonFor("/no/such/file")).toBe("no such file or directory");
  expect(reasonFor("/")).toBe("it is a folder, not a file");
});

test.each([
  ["ENOENT", "there is no such socket. Is it running?"],
  ["ENOENT", "`skep setup USER@HOST` makes one."],
  ["EACCES", "Use sudo"],
  ["SELF_SIGNED_CERT_IN_CHAIN", "--tlscacert"],
  ["ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED", "--tlscert and --tlskey"],
  [undefined, "ssh: exit 255. Is it running?"],
])("a connection that fails with %s gets its own next step", (code, text) => {
  const error = Object.assign(new Error("ssh: exit 255"), { code });
  expect(connectionFailure("tcp://a:1", error)).toContain(text);
});
