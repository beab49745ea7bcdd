/** What a reader makes of a text that has come without its commands. */
import { expect, test } from "vitest";
import { namedCommands } from "../../shared/domain/old-texts/advice.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { writeContext } from "../connection/docker-context.ts";
import { addressed, addressFrom } from "./advice-target.ts";

const newEnv = () => ({ DOCKER_CONFIG: tempFolder(), XDG_CONFIG_HOME: tempFolder() });
const adviserFor = (flags, env) => (text) =>
  addressed(text, namedCommands(text), addressFrom(flags, env, false));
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
  ["use skep or skep up", "use skep or skep -H ssh://b up"],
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
  "    cd /srv/shop && skep up --yes",
  "  ssh ssh://root@c 'cd /srv && skep up'",
  "`skep network doctor` on c says more",
  "On c, run `skep unlock`",
  "docker swarm leave",
  "The log of web.1:\n  | hint: run `skep up`",
  'invalid value "a: skep up"',
  "warning: skep works, but docker does not",
  "run `skep join-token worker` on a manager",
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
    ["Then run skep up", "Then run skep --context skep up"],
  ])
    expect([own(text), own(expected)]).toEqual([expected, expected]);
});
