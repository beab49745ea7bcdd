/** A Docker socket that a new service mounts with `:ro` serves proxies and monitors, and no more. */
import assert from "node:assert/strict";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { condaProgram } from "../../../lib/hosts/conda.ts";
import { loadProgramImage } from "../../../lib/hosts/program-image.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "../../volumes/sequences/stage.ts";
import { CLIENT_IMAGE, SOCKET } from "../sockets/client.ts";

const SECRET = "hunter2";
const PROGRAMS_IMAGE = "skep-test/programs:latest";
/** The programs are large, and Skep copies their image. */
const START_MS = 180_000;
const on = (host: number) => ({ placement: { constraints: [`node.hostname==host-${host}`] } });
const reading = (deploy: object, command = ["sleep", "1d"]) => ({
  image: CLIENT_IMAGE,
  command,
  stop_signal: "SIGKILL",
  volumes: [`${SOCKET}:${SOCKET}:ro`],
  deploy,
});
const WEB = {
  image: WEB_IMAGE,
  command: ["sh", "-c", `: ${SECRET}; echo started; exec httpd -f -p 8080 -h /www`],
  environment: { PASSWORD: SECRET },
  stop_signal: "SIGKILL",
  deploy: {
    mode: "global",
    labels: {
      "traefik.enable": "true",
      "traefik.http.routers.web.rule": "PathPrefix(`/`)",
      "traefik.http.services.web.loadbalancer.server.port": "8080",
    },
  },
};
const TRAEFIK = [
  ...["traefik", "--global.checknewversion=false", "--global.sendanonymoususage=false"],
  ...["--entrypoints.web.address=:80", "--providers.swarm.exposedbydefault=false"],
  "--providers.swarm.refreshseconds=1",
];
const PROMETHEUS = `scrape_configs: [{ job_name: all, docker_sd_configs: [{ host: "unix://${SOCKET}" }] }]`;

async function inTask(stage: Stage, service: string, script: string): Promise<string> {
  return stage.exec(service, `{ ${script}; } 2>&1; :`);
}

async function isLimited(stage: Stage, service: string): Promise<boolean> {
  const said = await inTask(stage, service, "docker volume create made");
  assert.match(said, /^made$|skep\.api=full/);
  return said !== "made";
}

async function checkClient(stage: Stage, service: string, host: Host): Promise<void> {
  const { id } = (await stage.containers("tools_web")).find((one) => one.host === host);
  const run = (script: string): Promise<string> => inTask(stage, service, script);
  assert.match(await run("docker ps"), /tools_web/);
  assert.match(await run(`docker logs ${id}`), /started/);
  assert.match(await run(`timeout 3 docker logs --follow ${id}`), /started/);
  // Podman's stats have no slash before the name, so the docker CLI cuts its first letter off.
  assert.match(
    await run(`docker stats --no-stream ${id}`),
    new RegExp(`^${id} .*_web\\..*iB`, "m"),
  );
  await host.engine("exec", id, "echo", SECRET);
  // Podman stops reading its old events at the time of --until.
  const reads = [
    ...["info", "version", "ps --no-trunc", `inspect ${id}`, "images", "network ls", "volume ls"],
    ...[`image inspect ${WEB_IMAGE}`, "events --since 0 --until $(($(date +%s) + 4))"],
  ];
  const shown = await run(reads.map((words) => `docker ${words} || echo FAILED`).join("; "));
  // Docker names the event `exec_start`, and Podman `exec`.
  assert.match(shown, /container exec(_start)?\b/);
  assert.doesNotMatch(shown, new RegExp(`FAILED|${SECRET}`));
  for (const words of [
    ...[`exec ${id} true`, `cp ${id}:/etc/passwd /tmp/`, `export -o /tmp/all ${id}`, `stop ${id}`],
    ...[`save -o /tmp/all ${WEB_IMAGE}`, "swarm unlock-key", "secret ls", "service rm tools_web"],
  ]) {
    assert.match(await run(`docker ${words} || echo FAILED`), /FAILED$/, words);
  }
  assert(await isLimited(stage, service));
}

export const READ_ONLY_SOCKET: Sequences = {
  programs: {
    title: "Traefik, Prometheus and the docker CLI read through :ro, and change nothing",
    async play(stage) {
      const { manager, hosts } = stage;
      await loadProgramImage([manager], PROGRAMS_IMAGE, [condaProgram("traefik"), "prometheus"]);
      await loadProgramImage(hosts.nodes.slice(0, 2), CLIENT_IMAGE, ["docker"]);
      const prometheus = `echo '${PROMETHEUS}' >/tmp/p.yml; cd /tmp; prometheus --config.file=p.yml`;
      const services = {
        web: WEB,
        proxy: { ...reading(on(1), TRAEFIK), image: PROGRAMS_IMAGE, ports: ["8000:80"] },
        monitor: { ...reading(on(1), ["sh", "-c", prometheus]), image: PROGRAMS_IMAGE },
        "on-manager": reading(on(1)),
        "on-worker": reading(on(2)),
      };
      const folder = stage.project("tools", { services });
      assert.match(await refused(stage.skepIn(folder, "up")), /skep\.api=monitor/);
      await ok(stage.skepIn(folder, "up", "--detach", "--yes"));
      await eventually("all tasks run", START_MS, async () => {
        const replicas = await manager.dockerOk("service", "ls", "--format", "{{.Replicas}}");
        return replicas.split("\n").sort().join() === "1/1,1/1,1/1,1/1,3/3";
      });
      await eventually("Traefik routes", SOON_MS, async () =>
        (await manager.curl("http://127.0.0.1:8000/")).includes("skep"),
      );
      await eventually("Prometheus finds the containers", SOON_MS, async () => {
        const targets = "wget -qO- http://127.0.0.1:9090/api/v1/targets";
        return (await stage.exec("tools_monitor", targets)).includes("/tools_web.");
      });
      await checkClient(stage, "tools_on-manager", manager);
      await checkClient(stage, "tools_on-worker", stage.host(2));
      const onManager = (script: string) => inTask(stage, "tools_on-manager", script);
      assert.match(await onManager("docker swarm join-token worker"), /skep\.api=full/);
      assert.match(await onManager("docker service logs tools_web"), /host-3 +\| started/);
      assert.doesNotMatch(await onManager("docker service inspect tools_web"), new RegExp(SECRET));

      await stage.upgrade(manager);
      await eventually("the socket outlasts skepd", SOON_MS, async () =>
        (await onManager("docker service ls")).includes("tools_web"),
      );
      assert(await isLimited(stage, "tools_on-manager"));
    },
  },
  "socket-podman": {
    title: "the socket reads Podman too, and stays limited until a label asks for more",
    hosts: { engine: "podman" },
    async play(stage) {
      await loadProgramImage([stage.host(2)], CLIENT_IMAGE, ["docker"]);
      const folder = stage.project("tools", { services: { web: WEB, client: reading(on(2)) } });
      await ok(stage.skepIn(folder, "up", "--yes"));
      await checkClient(stage, "tools_client", stage.host(2));
      const docker = (...words: string[]) => stage.manager.dockerOk(...words);
      const file = `--compose-file=${folder}/compose.yaml`;
      await docker("stack", "deploy", "--detach=false", "--resolve-image=never", file, "tools");
      assert(await isLimited(stage, "tools_client"));
      await docker("service", "update", "--label-add=skep.api=full", "tools_client");
      assert.equal(await isLimited(stage, "tools_client"), false);
    },
  },
  "socket-upgrade": {
    title: "a running service keeps its socket, and a new one gets a limited one",
    hosts: { release: "0.6.0" },
    async play(stage) {
      await loadProgramImage(stage.hosts.nodes.slice(0, 2), CLIENT_IMAGE, ["docker"]);
      const folder = stage.project("tools", { services: { old: reading(on(1)) } });
      await ok(stage.releasedSkep("0.6.0", folder, "up"));
      const { id } = await stage.container("tools_old");
      stage.project("tools", { services: { old: reading(on(1)), new: reading(on(2)) } });
      await stage.upgradeAll();
      await ok(stage.skepIn(folder, "up", "--yes"));
      assert(await isLimited(stage, "tools_new"));
      assert.equal((await stage.container("tools_old")).id, id);
      assert.equal(await isLimited(stage, "tools_old"), false);
    },
  },
};
