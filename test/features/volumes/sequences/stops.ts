/** A stop, start, restart or drain keeps its order, and loses no data without a word. */
import assert from "node:assert/strict";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { makeImage } from "./image-volumes.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const APP = { command: ["sleep", "1d"], stop_signal: "SIGKILL" };

/** Creates a service whose data are in an anonymous volume. */
async function createStock(stage: Stage, name: string): Promise<void> {
  await makeImage(stage.hosts.nodes, name);
  const flags = ["--name", name, "--stop-signal", "KILL", "--constraint", "node.role==worker"];
  await ok(stage.manager.docker("service", "create", "--detach", ...flags, name, "sleep", "1d"));
  await stage.exec(name, "touch /uploads/row");
}

/** Checks that the stack's database ends after its worker, which takes two seconds to stop. */
async function endsInOrder(stage: Stage, stack: string, act: () => Promise<unknown>) {
  const both = [await stage.container(`${stack}_worker`), await stage.container(`${stack}_db`)];
  const ended: string[] = [];
  const waits = both.map(({ host, id }) => host.engine("wait", id).then(() => ended.push(id)));
  await Promise.all([act(), ...waits]);
  assert.deepEqual(ended, [both[0].id, both[1].id]);
}

function withWorker(stage: Stage, stack: string, db: object): string {
  const deploy = { placement: { constraints: ["node.role==worker"] } };
  const common = { ...APP, image: BUSYBOX_IMAGE, restart: "always", deploy };
  const worker = { ...common, stop_signal: "SIGTERM", stop_grace_period: "2s", depends_on: ["db"] };
  const services = { db: { ...common, ...db }, worker };
  return stage.project(stack, { services, volumes: { data: {} } });
}

export const STOPS: Sequences = {
  "service-restart": {
    title: "the restart of a service keeps its anonymous volume",
    async play(stage) {
      await createStock(stage, "restarted");
      await ok(stage.skep("service", "restart", "restarted"));
      assert.equal(await stage.exec("restarted", "ls /uploads"), "row");
    },
  },
  "revived-replica": {
    title: "the start of one of two replicas is guarded if its anonymous volume has data",
    async play(stage) {
      await makeImage(stage.hosts.nodes, "pair-uploads");
      const app = { ...APP, image: "pair-uploads", restart: "no", deploy: { replicas: 2 } };
      const folder = stage.project("pair", { services: { app } });
      const killAfter = async (script: string): Promise<void> => {
        await eventually("two run", SOON_MS, async () => (await stage.containers("pair_app"))[1]);
        const [{ host, id }] = await stage.containers("pair_app");
        await host.engine("exec", id, "sh", "-c", script);
        await host.engine("kill", id);
        await eventually("one has failed for good", SOON_MS, async () => {
          const list = ["service", "ps", "-q", "-f", "desired-state=running", "pair_app"];
          return !(await stage.manager.dockerOk(...list)).includes("\n");
        });
      };
      await ok(stage.skepIn(folder, "up"));
      await killAfter("true");
      assert.doesNotMatch(await ok(stage.skepIn(folder, "start")), /anonymous/);
      await killAfter("echo row >/uploads/row");
      const refusal = await refused(stage.skepIn(folder, "start"));
      assert.match(refusal, /pair_app loses.*--discard-anon-volumes/s);
      assert.match(await refused(stage.skep("service", "restart", "pair_app")), /pair_app loses/);
      assert.match(await ok(stage.skepIn(folder, "start", "-d", "-y")), /pair_app loses/);
    },
  },
  "stop-order": {
    title: "a database ends after its worker in a detached stop, a drain and a removal",
    async play(stage) {
      const set = (number: number, availability: string) =>
        ok(stage.skep("node", "update", "--availability", availability, stage.host(number).name));
      await makeImage(stage.hosts.nodes, "moving-uploads");
      const folder = withWorker(stage, "ordered", { volumes: ["data:/data"] });
      await set(3, "pause");
      await ok(stage.skepIn(folder, "up"));
      await ok(stage.skepIn(withWorker(stage, "moving", { image: "moving-uploads" }), "up"));
      assert.match(await ok(stage.skepIn(folder, "service", "accept-data", "db")), /ordered_db/);
      await endsInOrder(stage, "ordered", () => ok(stage.skepIn(folder, "stop", "--detach")));
      await ok(stage.skepIn(folder, "start"));
      await set(3, "active");
      const drain = async (): Promise<void> => {
        const said = await set(2, "drain");
        assert.match(said, /ordered_db.1 stops until .* volume ordered_data/);
        assert.doesNotMatch(said, /worker|moving/);
      };
      await endsInOrder(stage, "ordered", () => endsInOrder(stage, "moving", drain));
      await set(2, "active");
      await endsInOrder(stage, "ordered", () => ok(stage.skepIn(folder, "down", "-y")));
    },
  },
};
