/** Stops the kinds of services that Compose lacks, and tries everything that might wake them. */
import assert from "node:assert/strict";
import { WEB_IMAGE } from "../../lib/engine.ts";
import { eventually } from "../../lib/wait.ts";
import type { Step } from "./gitea.ts";
import { WAIT_MS } from "./world.ts";

const FILE = `
services:
  web:
    image: ${WEB_IMAGE}
    environment: { REVISION: $REVISION }
    deploy: { replicas: 2 }
  agent:
    image: ${WEB_IMAGE}
    volumes: [cache:/cache, kept:/kept]
    deploy: { mode: global }
  tick:
    image: ${WEB_IMAGE}
    command: ["true"]
    deploy:
      mode: replicated-job
      labels: { skep.cron: "*/5 * * * * *" }
  site:
    image: ${WEB_IMAGE}
    deploy:
      labels: { skep.http: "kinds.localhost:8080", skep.scale: 0..1 }
volumes:
  cache:
  kept:
`;

export const kinds: Step = async ({ project }) => {
  const side = project("kinds");
  const [manager] = side.hosts;
  const visit = `curl -sk -m 60 -o /dev/null -w '%{http_code}' --resolve kinds.localhost:443:${manager.address} https://kinds.localhost/`;
  const ask = () => manager.runOk("sh", "-c", visit);
  const running = async () =>
    (await side.running("-f", "label=com.docker.stack.namespace=kinds")).filter(
      (x) => x !== "tick",
    );
  side.write("compose.yaml", FILE);
  await manager.engine("volume", "create", "kinds_kept");
  await side.sh("REVISION=1 skep up && REVISION=2 skep up -d");
  await eventually("the site answers", WAIT_MS, async () => (await ask()) === "200");
  await side.sh("skep stop");
  assert.deepEqual(await running(), []);

  const since = String(Date.now() / 1000);
  await eventually("the site refuses", 10_000, async () => (await ask()) === "503");
  const scaled = await manager.docker("service", "scale", "kinds_web=3");
  assert.match(scaled.stdout + scaled.stderr, /kinds_web is stopped/);
  assert.equal(scaled.code, 0);
  assert.match(await side.sh("skep stack rollback kinds --to 1"), /kinds_web is stopped/);
  assert.match((await side.try("skep cron run kinds_tick")).stderr, /is stopped/);
  assert.match(await side.sh("skep why site"), /kinds_site is stopped/);
  assert.match(await side.sh("skep service ls"), /kinds_agent +global +0\/0 \(stopped\)/);
  // Two ticks pass.
  const window = ["--since", since, "--until", String(Number(since) + 12)];
  const filters = ["-f", "event=create", "-f", "label=com.docker.stack.namespace=kinds"];
  assert.deepEqual(await side.engines("events", ...window, ...filters), []);

  await side.sh("skep start");
  assert.deepEqual(await running(), ["agent", "agent", "site", "web", "web", "web"]);
  assert.equal(await ask(), "200");
  assert.equal(await side.sh("skep exec web sh -c 'echo $REVISION' </dev/null"), "1");

  await side.sh("skep stop web && REVISION=1 skep up");
  assert.deepEqual(await running(), ["agent", "agent", "site", "web", "web"]);
  const said = await side.sh("skep down -v -y");
  assert.match(said, /Kept volume kinds_kept on host-1: the stack did not create it/);
  assert.deepEqual(await side.engines("volume", "ls", "-q", "-f", "name=kinds_"), ["kinds_kept"]);
};

/** `docker stack deploy` leaves the data of an image's VOLUME in an anonymous volume. */
export const anonymous: Step = async ({ project }) => {
  const side = project("stock");
  const [manager] = side.hosts;
  const made = await manager.engine("create", WEB_IMAGE);
  await manager.engine("commit", "--change", "VOLUME /data", made, "with-volume");
  const services =
    "{ db: { image: with-volume }, web: { image: with-volume, deploy: { replicas: 2 } } }";
  side.write("compose.yaml", `services: ${services}`);
  await manager.dockerOk("stack", "deploy", "-c", `${side.folder}/compose.yaml`, "stock");
  const exec = (name: string, script: string) =>
    eventually(`${name} runs`, WAIT_MS, async () => ({
      output: await side.sh(`skep exec ${name} sh -c '${script}' </dev/null`),
    }));
  await exec("db", "echo kept >/data/note");
  await exec("web", "echo new >/data/upload");
  assert.match((await side.try("skep stop")).stderr, /stock_web would lose the data .* at \/data/);
  await side.sh("skep stop --discard-anon-volumes web && skep stop && skep start db");
  assert.deepEqual(await exec("db", "cat /data/note"), { output: "kept" });
  assert.match(await side.sh("skep down -y"), /Kept volume [0-9a-f]{64} on host-\d\n/);
  await side.sh("skep up -d");
  assert.deepEqual(await exec("db", "cat /data/note"), { output: "kept" });
  await side.sh("skep stop --discard-anon-volumes web && skep down -y");
  assert.match(await side.sh("skep down -v -y"), /Deleted volume [0-9a-f]{64}/);
};
