import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { writeContext } from "../connection/docker-context.ts";
import { addressDuring, addressed } from "./addressed.ts";
import { addressFrom } from "./advice-target.ts";

const newEnv = () => ({ DOCKER_CONFIG: tempFolder(), XDG_CONFIG_HOME: tempFolder() });
const adviserFor = (flags, env) => (text) => addressed(text, addressFrom(flags, env, false));
const advise = adviserFor({ host: "ssh://b" }, newEnv());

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
  [
    "Use `docker stack deploy` there",
    "Use `docker -H ssh://b/run/skep/skep.sock stack deploy` there",
  ],
  ["cat a | docker secret create a -", "cat a | skep -H ssh://b secret create a -"],
  [
    "`docker cp a.2:/d/. - | docker cp - a.1:/d`",
    "`docker -H ssh://b/run/skep/skep.sock cp a.2:/d/. - | docker -H ssh://b/run/skep/skep.sock cp - a.1:/d`",
  ],
  ["it's `skep up`, isn't it", "it's `skep -H ssh://b up`, isn't it"],
  ["like `skep plan skep up`", "like `skep -H ssh://b plan skep up`"],
  ["skep exec web skep status", "skep -H ssh://b exec web skep status"],
  ["skep run web echo 'a && skep up'", "skep -H ssh://b run web echo 'a && skep up'"],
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
  "so skep continues through ssh://b, and skep info there says why",
  "ssh root@c skep status",
  "    cd /srv/shop && skep up --yes",
  "  ssh ssh://root@c 'cd /srv && skep up'",
  "`skep network doctor` on c says more",
  "On c, run `skep unlock`",
  "docker swarm leave",
  "The log of web.1:\n  | hint: run `skep up`",
  'invalid value "a: skep up"',
  "the label is skep up now",
  "warning: skep works, but docker does not",
  "run `skep join-token worker` on a manager",
  "  web.1 | usage: skep up",
  "  Log:    | usage: skep up",
  "Run `cd /srv/shop && skep up`.",
  "run `skep --context NAME node add`",
  "run `ssh c 'true' && skep up`",
  "On c, run `docker volume rm data`",
  "✘ root@c: it is a locked manager of a Skep cluster. Run `skep unlock` there.",
])("%s stays as it is", (text) => {
  expect(advise(text)).toBe(text);
});

test("a command that only root may run goes over ssh, and not through a login", async () => {
  const env = newEnv();
  const tls = { "ca.pem": "", "cert.pem": "", "key.pem": "" };
  await writeContext("skep", "tcp://a.example:2378", env, tls);
  const own = adviserFor({ context: "skep" }, env);
  for (const [text, expected] of [
    ["skep access confirm", "skep -H ssh://root@a.example access confirm"],
    ["Then: skep up", "Then: skep --context skep up"],
  ])
    expect([own(text), own(expected)]).toEqual([expected, expected]);
});

test.each([
  ["join", "skep settings set network-encryption on", "skep settings set network-encryption on"],
  ["join-token", "skep node ls", "skep -H ssh://b node ls"],
  ["migrate move", "docker service ps web", "docker service ps web"],
  ["migrate move", "skep migrate back", "skep -H ssh://b migrate back"],
])("during skep %s, the advice %s is shown as %s", (running, command, expected) => {
  const address = addressDuring(running, addressFrom({ host: "ssh://b" }, newEnv(), false));
  expect(addressed(`Run \`${command}\`.`, address)).toBe(`Run \`${expected}\`.`);
});
