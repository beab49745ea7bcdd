import { expect, test } from "vitest";
import { sh } from "../../shared/util/command-line.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { writeContext } from "../connection/docker-context.ts";
import { updateKnownClusters } from "../connection/known-clusters.ts";
import { addressed } from "./addressed.ts";
import { addressFrom } from "./advice-target.ts";

const newEnv = () => ({ DOCKER_CONFIG: tempFolder(), XDG_CONFIG_HOME: tempFolder() });
const on = (kind, name) => ({ kind, node: name && { id: `id-${name}`, name } });

/** The context leads to a. The logins of a and c are known, and b's is not. */
async function fromLaptop() {
  const env = newEnv();
  await writeContext("prod", "ssh://root@a.example", env);
  const machines = { "id-a": "root@a.example", "id-c": "admin@c:2222" };
  await updateKnownClusters(env, () => ({ machines }));
  return addressFrom({ context: "prod" }, env, false);
}

test.each([
  ["skep join-token worker", "skep --context prod join-token worker"],
  ["skep volume ls && skep why a", "skep --context prod volume ls && skep --context prod why a"],
  ["docker service update --force a", "skep --context prod service update --force a"],
  ["docker swarm ca --rotate", "docker --context prod swarm ca --rotate"],
  [
    sh`skep volume forget ${"it's && skep up"} && skep ps`,
    "skep --context prod volume forget 'it'\\''s && skep up' && skep --context prod ps",
  ],
])("%s gets the reader's way to the cluster", async (command, expected) => {
  const address = await fromLaptop();
  expect([address(command), address(command, { kind: "cluster" })]).toEqual([expected, expected]);
});

test.each([
  ["docker system df", "b", "ssh ssh://root@b 'docker system df'"],
  ["docker network ls", "b", "ssh ssh://root@b 'docker network ls'"],
  ["du -x /", "c", "ssh -t ssh://admin@c:2222 'sudo du -x /'"],
  ["cd /srv && skep up", "b", "ssh ssh://root@b 'cd /srv && skep up'"],
  [
    "cd /srv && skep up",
    "c",
    "ssh -t ssh://admin@c:2222 'sudo sh -c '\\''cd /srv && skep up'\\'''",
  ],
  ["du -x /", undefined, "du -x /"],
])("%s goes to the system of %s", async (command, name, expected) => {
  expect((await fromLaptop())(command, on("system", name))).toBe(expected);
});

test.each([
  ["a", "skep --context prod network doctor"],
  ["b", "skep -H ssh://root@b network doctor"],
  ["c", "skep -H ssh://admin@c:2222 network doctor"],
])("a command for the skepd of %s goes to that one", async (name, expected) => {
  expect((await fromLaptop())("skep network doctor", on("skepd", name))).toBe(expected);
});

test("a command for the user's own shell on a node gets neither ssh nor flags", async () => {
  const command = "cd /srv && skep up --yes";
  expect((await fromLaptop())(command, on("user-shell", "b"))).toBe(command);
});

test("a command for root keeps the way of a reader that has no login", async () => {
  const advised = (await fromLaptop())("skep access confirm", { kind: "manager-root" });
  expect(advised).toBe("skep --context prod access confirm");
});

test("a reader at a local socket gets no ssh", () => {
  const address = addressFrom({ host: "unix:///s" }, newEnv(), true);
  expect(address("docker system df", on("system", "b"))).toBe("docker system df");
  expect(address("cd /srv && skep up", on("system", "b"))).toBe("cd /srv && skep -H unix:///s up");
  expect(address("skep backup ls", on("skepd", "b"))).toBe("skep -H unix:///s backup ls");
});

test("a script at a local socket gets flags only on a computer that has set up machines", async () => {
  const [env, local] = [newEnv(), { host: "unix:///tmp/my skep.sock" }];
  const flagged = "skep -H 'unix:///tmp/my skep.sock' ps";
  expect(addressFrom(local, env, false)).toBeUndefined();
  expect(addressFrom(local, env, true)("skep ps")).toBe(flagged);
  await updateKnownClusters(env, () => ({ machines: { n1: "root@a" } }));
  expect(addressFrom(local, env, false)("skep ps")).toBe(flagged);
});

test.each([
  [{ context: "skep" }, "see `skep --context skep why web`"],
  [{ host: "ssh://root@skep" }, "see `skep -H ssh://root@skep why web`"],
  [{ host: "ssh://a.skep" }, "see `skep -H ssh://a.skep why web`"],
])("a text that is addressed twice has the flags %j once", async (flags, expected) => {
  const env = newEnv();
  await writeContext("skep", "ssh://root@a.example", env);
  const advise = (text) => addressed(text, addressFrom(flags, env, false));
  expect(advise(advise("see `skep why web`"))).toBe(expected);
});
