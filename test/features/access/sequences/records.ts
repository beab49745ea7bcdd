/** Neither a login nor a restore takes back what has happened. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { addressFlags } from "../../../lib/cluster.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, type Sequences, SOON_MS } from "../../volumes/sequences/stage.ts";
import type { Person } from "../person.ts";
import { colleague, prints, refuses, TEAM_IMAGE, team } from "./people.ts";

/** A record names 200 fields with 160 characters each, so these would fill the audit's 32 MiB. */
const UPDATES = 1_100;
const UPDATES_PER_COMMAND = 100;
const LABELS = 100;

/** Deploys two sets of long labels in turn. Returns each answer's status. */
async function flood(joan: Person, address: string): Promise<readonly string[]> {
  for (const letter of ["a", "b"]) {
    const long = Array.from({ length: LABELS }, (_, at) => [`${at}`.padEnd(200, letter), "1"]);
    const spec = {
      Name: "t5_web",
      Labels: { "com.docker.stack.namespace": "t5", ...Object.fromEntries(long) },
      Mode: { Replicated: { Replicas: 0 } },
      TaskTemplate: { ContainerSpec: { Image: TEAM_IMAGE } },
    };
    joan.write(`${letter}.json`, { Spec: { Services: [spec] } });
  }
  const keys = `${await joan.ok("docker context inspect -f '{{.Storage.TLSPath}}'")}/docker`;
  const requests = Array.from({ length: UPDATES_PER_COMMAND }, (_, at) =>
    [
      `url = "https://${address}:2378/skep/v1/stacks/t5/deploy"`,
      `json = "@${"ab"[at % 2]}.json"`,
      ...[`cacert = "${keys}/ca.pem"`, `cert = "${keys}/cert.pem"`, `key = "${keys}/key.pem"`],
      ...['noproxy = "*"', 'output = "answer"', 'write-out = "%{http_code} "'],
    ].join("\n"),
  );
  joan.write("requests", requests.join("\nnext\n"));
  const statuses: string[] = [];
  while (statuses.length < UPDATES) {
    statuses.push(...(await joan.ok("curl -sS -K requests")).split(" "));
  }
  return statuses;
}

export const RECORDS: Sequences = {
  T5: {
    title: "a login's earlier records outlast its flood of updates, whose loss is a problem",
    async play(stage) {
      const joan = await team(stage, "joan", "t5");
      await joan.ok("echo x | docker secret create t5_early -");
      const begun = new Date(Date.now() + 1_000).toISOString();
      const statuses = await flood(joan, stage.manager.address);
      assert.equal(statuses.length, UPDATES);
      assert.deepEqual([...new Set(statuses)], ["200"]);
      await eventually("the loss of details is a problem", SOON_MS, async () =>
        (await stage.skep("status", "--json")).stdout.includes("full-audit"),
      );
      const listed = await ok(stage.skep("audit", "--who", joan.name, "--until", begun));
      assert.match(listed, /create secret t5_early/);
    },
  },

  // It restores the cluster of all sequences, so it comes last.
  T6: {
    title: "after a restore of the cluster, logins wait until root confirms them",
    async play(stage) {
      const { manager, hosts } = stage;
      const gone = await colleague(stage, "gone", "t6");
      const stays = await colleague(stage, "stays", "t6");
      const backup = join(hosts.folder, "t6.backup");
      await ok(stage.skep("backup", "create", backup));
      await ok(stage.skep("access", "rm", gone.name));
      await manager.dockerOk("swarm", "leave", "--force");
      const said = await ok(stage.skep("backup", "restore", backup, ...addressFlags(manager)));
      assert.match(said, /skep access confirm/);
      for (const person of [gone, stays]) {
        await prints(person, "docker service ls 2>&1 | grep -c 'skep access confirm' || true", "1");
      }
      await refuses(gone, "skep access confirm", /skep -H ssh:\S+ access confirm/);

      await ok(stage.skep("access", "rm", gone.name));
      await ok(stage.skep("access", "confirm"));
      await prints(stays, "docker service ls -q; echo in", "in");
      await refuses(gone, "docker service ls", /was removed/);
    },
  },
};
