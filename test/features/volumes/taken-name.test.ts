/** Follows the advice for a volume whose name is in the way of one that arrives. */
import { execSync } from "node:child_process";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { VolumeStore } from "../../../agent/volumes/volume-store-driver.ts";
import { inProd } from "../../lib/addressed.ts";
import { HandClock } from "../../lib/hand-clock.ts";
import { tempFolder } from "../../lib/temp-folder.ts";
import { DiskMachine } from "./data-model/disk-machine.ts";

/** The files of the current folder are the volume, and the stopped containers that mount it. */
const DOCKER = `#!/bin/sh
case "$*" in
  "ps -aq -f volume=data") ls | grep ended;;
  "rm "*) shift; rm "$@";;
  "volume rm data") ! ls | grep ended && rm data;;
  *) exit 1;;
esac`;

test.for([{ ended: [] }, { ended: ["ended-1", "ended-2"] }])(
  "frees the name with the containers $ended",
  async ({ ended }) => {
    const machine = new DiskMachine("a", new HandClock(), { copies: new Set(), delete() {} });
    await machine.engine.create("data", { labels: {} });
    const store = new VolumeStore(machine.engine, "/root", machine.disk);
    const refusal = await store.requireFreeName("data", new AbortController().signal).catch(String);
    const [programs, cwd] = [tempFolder(), tempFolder()];
    writeFileSync(join(programs, "docker"), DOCKER, { mode: 0o755 });
    for (const name of ["data", ...ended]) writeFileSync(join(cwd, name), "");
    const [, command] = inProd(refusal).split("`");
    execSync(command, { cwd, env: { PATH: `${programs}:${process.env["PATH"]}` } });
    expect(readdirSync(cwd)).toEqual([]);
  },
);
