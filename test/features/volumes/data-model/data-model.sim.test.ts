/** Plays a few seeds of the model, and the sequences that once broke an invariant. */
import { pbkdf2 } from "node:crypto";
import { readFile } from "node:fs/promises";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { DataCluster } from "./data-cluster.ts";
import type { Editor } from "./edits/editor.ts";
import type { Operator } from "./operator.ts";
import { formatFailure, parseSequence, play, playSeed, shrink } from "./play.ts";
import { Developer } from "./project/developer.ts";
import { take } from "./steps.ts";

test.each([
  "plain: move away, destroy, jump",
  "anywhere: move away, destroy, jump",
  "plain: backup, off, restore, jump, on",
  "plain: backup-cluster, move away, restore-cluster",
  "plain: clients b 1, backup home 6, cut-off home 10, forget home 3, restore home 10, cut-off c 3, crash away 11",
  "plain: rejoin",
  "plain: scale home 0, backup home 2, restore b 6 0, deploy a 9",
  "anywhere: drain home 6 0, forget home 10",
  "plain: backup a 0, destroy b 5, off away 8, forget home 11",
  "plain: rejoin b 0, rejoin b 1",
  "plain: rejoin, drain b",
  "plain: backup, docker-run, restore, prune",
  "plain: drain",
  "plain: move c, drain b, off c",
  "two-volumes: move away, backup, off",
  "two-volumes: backup away 5, stack-rm, move a, off b, deploy, forget home 1",
  "swarm: migrate-move, move away, crash home 0 0, migrate-back",
  "swarm: migrate-move, backup-cluster, migrate-back, restore-cluster",
  "plain: backup-cluster, backup, destroy, restore-cluster",
  "plain: backup-cluster home 9 8, backup c 11 8, restore-cluster b 6 8, destroy away 4 8, restore home 8 8, off home 7 8, backup away 10 8",
  "plain: backup, backup-cluster, backup, backup, restore-cluster, destroy",
  "plain: move a, backup-cluster, stack-rm, prune, restore-cluster",
  "two-volumes: clients, backup-cluster, move a, stack-rm, restore-cluster",
  "swarm: migrate-move, backup-cluster, move away, migrate-back, restore-cluster",
  "swarm: migrate-move, backup, scale home 0, backup-cluster, scale home 1, backup, migrate-back a 1, restore-cluster, restore away 4, restore-cluster, scale home 1",
  "plain: move away, backup-cluster, backup, restore-cluster, off",
  "plain: backup, destroy home 0 0, move away 0 4",
  "plain: move away 5 8, off b 2 8, backup c 8 1, cut-off home 1 8, restore a 10 8",
  "restore-on-loss: cut-off home 10 8, prune home 2 8, reconnect away 11 8, jump away 5 0.5, cut-off c 0 8, off home 9 8",
  "plain: move c, stack-rm, prune c, drain c, deploy",
  "plain: cut-off, stack-rm, jump, deploy, reconnect",
  "swarm: migrate-move, rejoin home 3, migrate-back",
  "swarm: migrate-move c, move a 3, migrate-move b 9, backup-cluster a 8, backup a 3, restore away 7, migrate-back home 11, restore-cluster home 7",
  "swarm: migrate-move b 6 8, move c 7 8, move a 7 8, docker-run home 2 8, use away 5 8, off home 3 8",
  "plain: docker-run, stack-rm, move c, cut-off c, deploy",
  "anywhere: move away, docker-run a, use a, use c, drain",
  "plain: destroy away 2, move a, backup-cluster, use-copy b 7, use-copy away 1, restore-cluster, backup-cluster, advice, restore-cluster, forget c 5",
  "plain: scale a 5 1.5, election, prune c 5 2.5, kill-skepd, clients away 0 3, backup-cluster, move a, election, clients, discard home 0 4, restore-cluster, restore-cluster, election, docker-run away",
  "anywhere: use b 9 5, backup-cluster b 1 8, docker-run away 10 1, move away 9 8, rejoin home 7 3.5, docker-run away 5 4, rejoin b 9 8, restore-cluster c 4 8, drain home 4 2, docker-run away 6 8, docker-rm home 8 8, rejoin home 3 8",
  "anywhere: backup-cluster, backup, clients, restore b 1, restore-cluster, clients, crash",
  "restore-on-loss: cut-off, election, election, election, reconnect",
  "restore-on-loss: off c 11 8, off home 6 8, on away 0 8, off home 5 4",
  "restore-on-loss: destroy home 0 25, off home 0 25, on",
  "restore-on-loss: rejoin home 0 8, rejoin home 6 8, rejoin home 0 8",
  "restore-on-loss: rejoin home 4 60, destroy b 8 25",
  "restore-on-loss: rejoin home 0 8, node-rm a 0 8, destroy b 8 25",
  "restore-on-loss: move away, stack-rm, move away, cut-off b, deploy",
  "follow: cut-off c 1 8, backup-cluster home 11 8, restore-cluster home 10 8, docker-run away 7 8, move away 1 8, backup-cluster b 1 8, cut-off home 1 8, restore-cluster away 7 8",
])("no data are lost in %s", async (text) => {
  const [sequence, acted] = [parseSequence(text), []];
  const failure = await play(sequence, { onActed: (step) => acted.push(step) });
  expect(failure && formatFailure(failure)).toBeUndefined();
  expect(acted).toEqual(sequence.steps);
});

test("a restored cluster refuses to restore elsewhere a volume with which the Swarm runs", async () => {
  const text =
    "swarm: migrate-move, backup, backup-cluster, migrate-back a 1, restore-cluster, restore away 4";
  let transcript: readonly string[] = [];
  const onEnd = (operator: Operator): void => {
    transcript = operator.transcript;
  };
  const failure = await play(parseSequence(text), { onEnd });
  expect(failure && formatFailure(failure)).toBeUndefined();
  expect(transcript.find((line) => line.startsWith("skep volume restore"))).toMatch(
    /exit 1: .*a Docker Swarm runs shop_db with data; run `skep migrate back shop_db`/,
  );
});

async function playProject(text: string) {
  let end: { refusals: number; problems: readonly string[] } | undefined;
  const onEnd = ({ cluster, transcript }: Operator): void => {
    const refusals = transcript.filter((line) => line.includes("# exit 1:")).length;
    end = { refusals, problems: cluster.problems.list().problems.map(({ kind }) => kind) };
  };
  const failure = await play(parseSequence(text), { onEnd });
  expect(failure && formatFailure(failure)).toBeUndefined();
  return end;
}

test.each([
  // A renamed service and its old self.
  "up-volume: rename-service",
  "up-path: shared, scale, label, rename-service",
  "up-volume: client away 11, rename-service c 10",
  // A second writer.
  "up-plain: replicas",
  "docker-volume: replicas",
  "docker-path: scale",
  // Another checkout.
  "up-folder: down, checkout, up",
  // A volume that Compose has left on a worker.
  "up-after-compose: up",
  "up-after-compose: election c 0 0.5, up",
  // Another target, or another source.
  "up-volume: target",
  "up-volume: source home 1",
  "up-volume: down, source home 1",
  "up-laptop: election away 3 0, source home 2 8",
  "docker-volume: source home 1",
  "docker-path: source",
  "docker-path: rename-service",
  "docker-image: source c 1",
  "service-path: source",
  // An image with its VOLUME elsewhere.
  "up-volume: image a 1",
  "up-laptop: image away 9",
  "docker-volume: image a 1",
  "docker-image: down, image a 1",
  "service-path: image a 1",
  // A rename of a service whose data are in the image's VOLUME.
  "up-image: rename-service c 1",
  "up-image: stop, run away 0 1.5, rename-service",
  "docker-image: rename-service c 1",
  "docker-volume: rename-service",
  // A rename by a client that means another storage by the same line of the file.
  "up-laptop: client home 11, rename-service away 10",
  "up-folder: checkout, client home 11, rename-service away 10",
])("the last step of %s is refused, and leaves no problem", async (text) => {
  expect(await playProject(text)).toEqual({ refusals: 1, problems: [] });
});

test.each([
  "up-volume: rename-service home 1",
  "up-volume: yes, target",
  "up-plain: shared, replicas, off b, jump, on, replicas",
  "up-folder: down, checkout, yes, up",
  "up-after-compose: use b, up",
  "docker-volume: rename-service home 1, up",
  "docker-path: rename-service home 1, up",
  "up-path: shared, client away 7, replicas, rename-service away 1",
  "docker-path: shared, replicas, rename-service away 0, up, update",
  "docker-path: off home 0 30, up, on",
  "docker-image: crash, update, off home 0 30, up, on",
  "service-image: crash, down, up, client, up",
])("no step of %s is refused, or leaves a problem", async (text) => {
  expect(await playProject(text)).toEqual({ refusals: 0, problems: [] });
});

test("a run does not start on another node's folder while the home of a plain one is off", async () => {
  await playProject("docker-path: down, off home 0 30, up, run");
});

test("a renamed service does not start beside its old self on a forgotten volume", async () => {
  await playProject("docker-volume: destroy home 9, rename-service home 6, forget a 2");
});

test("a renamed service gets no replicas that would start on empty folders", async () => {
  await playProject("docker-path: rename-service c 4, destroy home 3, scale home 8, up");
});

test("a yes lets skep service add a second writer", async () => {
  await playProject("service-path: yes, rename-service a 8");
});

test("the status tells of Compose's volume on a host that was off during the first deploy", async () => {
  const { problems } = await playProject("up-after-compose: off home, up, on c");
  expect(problems).toEqual(["left-data"]);
});

// A variant counts the worker's mounts, then those of web, and for a write then web's `VOLUME`.
test.each([
  // Supplied files, and the same after a task's write.
  ["edit-checkout: other-source a 3, drop-mount a 4, drop-mount a 4", "harmless harmless harmless"],
  ["edit-checkout: write a 5, drop-mount a 5", "harmful"],
  // One of two writers, then the last one, and both at once.
  ["edit-volumes: write, drop-mount, drop-mount", "harmless harmful"],
  ["edit-volumes: write, drop-everywhere", "harmful"],
  ["edit-volumes: write, rename-one-writer", "harmless"],
  [
    "edit-volumes: write away 6, read-only, rename-and-prune home 9, add-mount away 4, rename-everywhere home 7",
    "harmless harmless harmless harmful",
  ],
  // Empty volumes, and one that the old task fills as it ends.
  ["edit-volumes: rename-everywhere, add-mount, roll-back", "harmless harmless harmless"],
  ["edit-volumes: with-last-write, with-new-leader, other-source a 2", "harmful"],
  // A renamed service's old task fills its image's VOLUME after the successor was created.
  ["edit-service: with-last-write, rename-and-prune b 3", "harmful"],
  ["edit-service: with-last-write, answer a 1, rename-and-prune b 3", "harmful"],
  // An image's VOLUME.
  ["edit-volumes: second-replica a 1, write a 3, second-replica a 1", "harmless harmless harmful"],
  // The 1 in shop_uploads1 is no slot, so the data in shop_uploads2 are not its own.
  [
    "edit-volumes: rename-everywhere, other-source, write, drop-mount, drop-mount",
    "harmless harmless harmful harmless",
  ],
  // A mistyped target.
  ["edit-volumes: other-target a 2, write a 2, other-target a 2", "harmless harmful"],
  // The operator deletes a folder that is left.
  ["edit-checkout: answer a 2, write a 2, drop-mount a 2", "harmful"],
  // A new volume goes where both of its services can run, though they are sent one by one.
  ["edit-docker: write a 4, read-only a 0, rename-everywhere", "harmless harmless"],
  // A former replica has left an empty volume on another node, which turns up during a look.
  [
    "edit-checkout: other-source a 4 1, second-replica a 0 1, write a 6 1, other-source a 2 1, second-replica a 0 1",
    "harmless harmless harmless harmless harmless harmless",
  ],
  // Such a volume does not keep the problem of deleted data alive.
  [
    "edit-laptop: write a 0 1, drop-mount a 2 1, second-replica a 8 1, answer a 2 1, drop-everywhere a 6 1",
    "harmless harmful harmful",
  ],
  // After `down`, the first service drops a volume before the leader has heard of the second.
  [
    "edit-docker: drop-mount b 7, drop-mount away 2, with-down home 6, write away 4, drop-mount c 4",
    "harmless harmless harmless",
  ],
  [
    "edit-page: with-last-write home 11, add-mount c 2, with-down home 11, drop-mount a 0",
    "harmless harmless",
  ],
  // A service returns to a volume after it has written its image's `VOLUME` on another node.
  [
    "edit-page: drop-everywhere home 2, drop-mount home 9, write away 11, roll-back a 0",
    "harmless harmless harmless",
  ],
  // A removed replica writes its own node's plain folder as it ends.
  [
    "edit-service: drop-everywhere a 10, with-last-write away 2, second-replica a 9",
    "harmless harmless harmful",
  ],
  // The advised move begins before the first task has made its volume.
  [
    "edit-docker: read-only a 8, drop-everywhere a 11, other-source a 0, write away 9, roll-back home 4, rename-everywhere away 0, roll-back home 8, rename-everywhere c 1",
    "harmless harmless harmless harmless harmful harmless harmful",
  ],
  // The way back to an old target, of which Skep has no record.
  ["edit-service: with-last-write home 11, answer a 1, other-target c 5", "harmful"],
  [
    "edit-laptop: with-last-write home 4, rename-and-prune b 1, other-target b 9, answer home 10, other-target away 4",
    "harmful harmful harmful",
  ],
  // `skep up` reads real files, which must take none of the cluster's time.
  [
    "edit-checkout: yes-flag a 6 1, drop-everywhere a 5 1, roll-back away 11 1",
    "harmless harmless",
  ],
  ["edit-checkout: kill-skepd b 10 1, other-source home 11 1", "harmless"],
  ["edit-laptop: second-replica home 1 1", "harmless harmless"],
])("guards and problems match the disks in %s", async (text, expected) => {
  let results: string | undefined;
  const onEnd = (editor: Editor): void => {
    results = editor.results.join(" ");
  };
  const failure = await play(parseSequence(text), { onEnd });
  expect(failure && formatFailure(failure)).toBeUndefined();
  expect(results).toBe(expected);
});

test("the clock stands while a command reads a real file", async () => {
  const cluster = await DataCluster.start();
  const before = cluster.clock.now();
  // These keep all threads busy, so that the read has to wait.
  const busy = Array.from({ length: 4 }, () => promisify(pbkdf2)("", "", 100_000, 32, "sha256"));
  await cluster.during(readFile(import.meta.filename));
  await Promise.all(busy);
  expect(cluster.clock.now()).toBe(before);
});

test("the problem of left data ends when a person deletes them, also under a new leader", async () => {
  const text = "up-after-compose: off home, up, on c, election, prune b 0 70";
  const { setup, steps } = parseSequence(text);
  const operator = await Developer.start(setup);
  onTestFinished(() => operator.close());
  const counts: number[] = [];
  for (const step of steps) {
    await take({ operator }, step);
    counts.push(operator.cluster.problems.list().problems.length);
  }
  expect(counts.slice(-2)).toEqual([1, 0]);
});

test("a database keeps its data when its node is retired", async () => {
  const acted: string[] = [];
  const onActed = ({ action }): void => void acted.push(action);
  const failure = await play(parseSequence("up-volume: retire b, drain b, up"), { onActed });
  expect(failure && formatFailure(failure)).toBeUndefined();
  expect(acted).toEqual(["retire", "up"]);
});

test.each(Array.from({ length: 16 }, (_, at) => at + 1))(
  "no data are lost in the sequence of seed %i",
  async (seed) => {
    const failure = await playSeed(seed);
    expect(failure && formatFailure(await shrink(failure))).toBeUndefined();
  },
);
