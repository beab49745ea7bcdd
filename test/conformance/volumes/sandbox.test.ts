import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { getPriority, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Access } from "../../../agent/features/volume-moves/rsync/sandbox-command.ts";
import { Sandbox } from "../../../agent/features/volume-moves/rsync/sandbox-driver.ts";
import { commandLineOf } from "../../../agent/supervisor/leftovers-driver.ts";
import { needing } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import { shell } from "./node-pair.ts";

const HOST = { isInContainer: false, isRoot: true };
const signal = new AbortController().signal;
let folder: string;
let volume: string;
let sandbox: Sandbox;

async function run(access: Access, script: string): Promise<{ code: number; output: string }> {
  const program = sandbox.run(volume, access, ["sh", "-c", script], signal);
  const [output, { code, errors }] = await Promise.all([text(program.stdout), program.ended]);
  return { code, output: output + errors.join("\n") };
}

describe("rsync's sandbox", needing("root"), () => {
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "skep-sandbox-"));
    volume = join(folder, "volume");
    mkdirSync(volume);
    writeFileSync(join(folder, "neighbour"), "private");
    shell(volume, `ln -s ${folder} absolute; ln -s .. up; mknod zero c 1 5; echo x >file`);
    sandbox = await Sandbox.open(HOST, volume, signal);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  test("holds the volume and copies of programs, and nothing else", async () => {
    const { output } = await run("write", "find / -path /volume -prune -o ! -type d -print");
    const others = output.split("\n").filter((path) => !/^$|\/s?bin\/|\.so[.\d]*$/.test(path));
    expect(others).toEqual(["/dev/null"]);
  });

  test.each(["absolute", "up", "..", "up/../.."])("leads nowhere through %s", async (way) => {
    expect((await run("read", `cat ${way}/neighbour`)).output).toContain("No such file");
    expect((await run("write", `echo x >${way}/neighbour`)).code).not.toBe(0);
    expect(readFileSync(join(folder, "neighbour"), "utf8")).toBe("private");
  });

  test("lets only the receiver write", async () => {
    expect((await run("read", "touch file")).output).toContain("Read-only file system");
    expect(await run("write", "touch file")).toEqual({ code: 0, output: "" });
  });

  test("neither opens nor makes a device file", async () => {
    expect((await run("write", "cat zero")).output).toContain("Permission denied");
    const { output } = await run("write", "rsync --devices --super zero copy");
    expect(output).toMatch(/mknod.*Operation not permitted/);
  });

  test("has ended all of its processes when it reports its end", async () => {
    const end = new AbortController();
    const script = `(cat <&3; : ${folder}) & echo up; cat`;
    const program = sandbox.run(volume, "write", ["sh", "-c", script], end.signal);
    await once(program.stdout, "data");
    expect(processesOf(script)).not.toEqual([]);
    end.abort();
    await program.ended;
    expect(processesOf(script)).toEqual([]);
  });

  test("yields memory and processors to the tasks", async () => {
    const script = `echo up; cat; : ${folder}`;
    setPriority(-7);
    const program = sandbox.run(volume, "read", ["sh", "-c", script], signal);
    setPriority(0);
    await once(program.stdout, "data");
    const pid = Number(processesOf(script).find((one) => commandLineOf(Number(one))[0] === "sh"));
    const seen = [readFileSync(`/proc/${pid}/oom_score_adj`, "utf8"), getPriority(pid)];
    program.stdin.end();
    await program.ended;
    expect(seen).toEqual(["1000\n", 0]);
  });

  test("ends when skepd is killed", async () => {
    const script = `echo up; while :; do touch ${folder.slice(-6)}; done`;
    const skepd = `
      const { Sandbox } = await import("./agent/features/volume-moves/rsync/sandbox-driver.ts");
      const { VOLUME, SCRIPT } = process.env, { signal } = new AbortController();
      const sandbox = await Sandbox.open(${JSON.stringify(HOST)}, VOLUME, signal);
      sandbox.run(VOLUME, "write", ["sh", "-c", SCRIPT], signal).stdout.pipe(process.stdout);`;
    const child = spawn(process.execPath, ["--input-type=module", "-e", skepd], {
      env: { ...process.env, VOLUME: volume, SCRIPT: script },
    });
    await once(child.stdout, "data");
    expect(processesOf(script)).not.toEqual([]);
    child.kill("SIGKILL");
    await eventually("the sandbox has ended", 5_000, () => processesOf(script).length === 0);
  });
});

function processesOf(script: string): readonly string[] {
  return readdirSync("/proc").filter(
    (pid) => /^\d+$/.test(pid) && commandLineOf(Number(pid)).includes(script),
  );
}
