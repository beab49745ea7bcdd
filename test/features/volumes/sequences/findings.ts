/** One question has all findings of a change, and a slow node does not take the answer away. */
import assert from "node:assert/strict";
import { SKEP } from "../../../lib/cluster.ts";
import { Terminal } from "../../../lib/hosts/terminal.ts";
import { IDLE } from "./edits.ts";
import { makeImage } from "./image-volumes.ts";
import { ok, refused, type Sequences } from "./stage.ts";

export const FINDINGS: Sequences = {
  "two-harms": {
    title: "one question shows an emptied password and the data that are left",
    async play(stage) {
      const { manager } = stage;
      const db = { ...IDLE, environment: { DB_PASSWORD: "a" }, volumes: ["data:/data"] };
      const folder = stage.project("harms", { services: { db }, volumes: { data: {} } });
      await ok(stage.skepIn(folder, "up"));
      await stage.exec("harms_db", "touch /data/row");
      const update = "service update --detach --env-add DB_PASSWORD= --mount-rm /data harms_db";
      const partly = await refused(stage.skep(...update.split(" "), "--accept=emptied-credential"));
      assert.match(partly, /--accept left-data/);

      const line = `${process.execPath} ${SKEP} -H ${manager.host} ${update}`;
      const shown = await new Terminal(manager.enter, line, [[/\[y\/N\] /, "y"]]).succeeds();
      const [question, ...rest] = shown.split("[y/N]");
      assert.equal(rest.length, 1, shown);
      assert.match(question, /DB_PASSWORD.*harms_data/s);
    },
  },

  "slow-engine": {
    title: "a renamed volume is refused through a follower, although its node's engine is slow",
    hosts: { managers: 3 },
    async play(stage) {
      const [home, follower] = [stage.host(3), stage.host(2)];
      await makeImage(stage.hosts.nodes, "uploads:1");
      const deploy = { placement: { constraints: [`node.hostname==${home.name}`] } };
      const up = (key: string) => {
        const app = { ...IDLE, image: "uploads:1", volumes: [`${key}:/data`], deploy };
        const folder = stage.project("slow", { services: { app }, volumes: { [key]: {} } });
        const skep = [process.execPath, SKEP, "-H", follower.host];
        return follower.run("env", "-C", folder, ...skep, "up");
      };
      await ok(up("data"));
      await stage.exec("slow_app", "touch /data/row");
      const before = await stage.container("slow_app");

      home.signalEngine("SIGSTOP");
      const refusal = await refused(up("rows")).finally(() => home.signalEngine("SIGCONT"));
      assert.match(refusal, /nothing was changed.*slow_data.*--accept left-data/s);
      assert.equal((await stage.container("slow_app")).id, before.id);
    },
  },
};
