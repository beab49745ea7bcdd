import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { writeContext } from "../connection/docker-context.ts";
import { updateKnownClusters } from "../connection/known-clusters.ts";
import { adviserFor } from "./advice-target.ts";

const newEnv = () => ({ DOCKER_CONFIG: tempFolder(), XDG_CONFIG_HOME: tempFolder() });
const advise = adviserFor({ host: "ssh://b" }, newEnv(), false);

test.each([
  ["skep why web", "skep -H ssh://b why web"],
  [
    "skep node demote a && skep node rm a",
    "skep -H ssh://b node demote a && skep -H ssh://b node rm a",
  ],
  ["skep recover", "skep -H ssh://b recover"],
  ["docker node rm x", "skep -H ssh://b node rm x"],
  ["docker swarm unlock-key", "skep -H ssh://b unlock-key"],
  ["docker network ls", "docker -H ssh://b/run/skep/skep.sock network ls"],
  ["see `skep why web`.", "see `skep -H ssh://b why web`."],
  [
    "It failed.\nTo go back:  skep stack rollback a",
    "It failed.\nTo go back:  skep -H ssh://b stack rollback a",
  ],
  ["Choose one:\n     skep volume forget a", "Choose one:\n     skep -H ssh://b volume forget a"],
  ["run `docker service rm a` first", "run `skep -H ssh://b service rm a` first"],
  ["skep join-token manager", "skep -H ssh://b join-token manager"],
  [
    "Remove it with skep node demote and skep node rm (or skep down -p a).",
    "Remove it with skep -H ssh://b node demote and skep -H ssh://b node rm (or skep -H ssh://b down -p a).",
  ],
  ["`a` is gone: see skep volume ls", "`a` is gone: see skep -H ssh://b volume ls"],
  ["use docker volume create a", "use docker -H ssh://b/run/skep/skep.sock volume create a"],
  ["An admin runs skep access confirm", "An admin runs skep -H ssh://b access confirm"],
  ["like `skep plan skep up`", "like `skep -H ssh://b plan skep up`"],
  ["skep exec web skep status", "skep -H ssh://b exec web skep status"],
  ["skep run web echo 'skep up'", "skep -H ssh://b run web echo 'skep up'"],
])("%s gets the way to the cluster, once", (text, expected) => {
  expect(advise(text)).toBe(expected);
  expect(advise(expected)).toBe(expected);
});

test.each([
  "skep leave",
  "skep init --force-new-cluster",
  "skep login jane.dockercontext",
  "docker --context skep node ls",
  "For docker: docker --context skep stack ls",
  "so skep goes on through ssh://b, and skep info there says why",
  "ssh root@c skep status",
  "docker swarm leave",
  "The log of web.1:\n  | hint: run `skep up`",
  'invalid value "a: skep up"',
  "warning: skep works, but docker does not",
  "run `skep join-token worker` on a manager",
  "✘ root@c: it is a locked manager of a Skep cluster. Run `skep unlock` there.",
])("%s stays as it is", (text) => {
  expect(advise(text)).toBe(text);
});

test("a migration's docker commands stay with the Swarm", () => {
  const own = adviserFor({ host: "ssh://b" }, newEnv(), false, true);
  expect(own("`docker service rm a`, `skep migrate back`")).toBe(
    "`docker service rm a`, `skep -H ssh://b migrate back`",
  );
});

test("a command that only root may run goes over ssh, and not through a login", async () => {
  const env = newEnv();
  const tls = { "ca.pem": "", "cert.pem": "", "key.pem": "" };
  await writeContext("skep", "tcp://a.example:2378", env, tls);
  const own = adviserFor({ context: "skep" }, env, false);
  for (const [text, expected] of [
    ["skep access confirm", "skep -H ssh://root@a.example access confirm"],
    ["Then run skep up", "Then run skep --context skep up"],
  ])
    expect([own(text), own(expected)]).toEqual([expected, expected]);
});

test("a command for a node's own system goes there over ssh", async () => {
  const env = newEnv();
  await writeContext("prod", "ssh://root@a", env);
  await updateKnownClusters(env, () => ({ machines: { n2: "admin@c:2222" } }));
  const own = adviserFor({}, { ...env, DOCKER_CONTEXT: "prod" }, false);
  const [b, c] = [
    { id: "n1", name: "b" },
    { id: "n2", name: "c" },
  ];
  expect(own("docker system df", b)).toBe("ssh ssh://root@b 'docker system df'");
  expect(own("du -x /", c)).toBe("ssh -t ssh://admin@c:2222 'sudo du -x /'");
  expect(own("skep why web", b)).toBe("skep why web");
  expect(own("docker swarm ca --rotate", b)).toBe("docker --context prod swarm ca --rotate");
});

test("a script at a local socket gets flags only on a computer that has set up machines", async () => {
  const [env, local] = [newEnv(), { host: "unix:///tmp/my skep.sock" }];
  const flagged = "skep -H 'unix:///tmp/my skep.sock' ps";
  expect(adviserFor(local, env, false)).toBeUndefined();
  expect(adviserFor(local, env, true)("skep ps")).toBe(flagged);
  await updateKnownClusters(env, () => ({ machines: { n1: "root@a" } }));
  expect(adviserFor(local, env, false)("skep ps")).toBe(flagged);
});
