/**
 * `npm run migrate:mesh` takes published ports from Docker Swarm's real routing mesh, and gives
 * them back. The mesh needs IPVS, so the trial runs on Debian's own kernel, under qemu.
 * `--shell` ends the trial with a shell in the machine.
 */
import { execFileSync, spawn } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { packageFile } from "../../../../shared/node/package-file.ts";
import { bundle } from "../../../lib/bundle.ts";
import { layOutBusybox } from "../../../lib/engine.ts";
import { debianRoot } from "../../../lib/hosts/debian.ts";
import { readOptions } from "../../../lib/options.ts";
import { PASSED } from "./passed.ts";
import { VIRTUAL_MACHINE } from "./release.ts";

const { shell } = readOptions({ shell: { type: "boolean", default: false } });
const root = await debianRoot(VIRTUAL_MACHINE);
const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

function makeDisk(folder: string, file: string, size: string): void {
  execFileSync("mkfs.ext4", ["-q", "-F", "-O", "^has_journal", "-d", folder, file, size]);
}

/** The disk is kept beside the emulator. The machine's writes never reach it. */
function ensureSystemDisk(): void {
  if (existsSync(join(root, "system.img"))) return;
  makeDisk(root, `${root}.img`, "4G");
  renameSync(`${root}.img`, join(root, "system.img"));
}

/** Holds Node.js, the build, the image's files and the trial. */
function makeTrialDisk(folder: string): void {
  const files = join(folder, "files");
  mkdirSync(files);
  layOutBusybox(files, join(root, "bin/busybox"));
  cpSync(process.execPath, join(files, "node"), { dereference: true });
  cpSync(here("boot.sh"), join(files, "boot.sh"));
  cpSync(bundle(new URL("trial.ts", import.meta.url)), join(files, "trial.mjs"));
  for (const path of ["dist", "cli/bin", "proto", "package.json"]) {
    cpSync(packageFile(path), join(files, "skep", path), { recursive: true });
  }
  makeDisk(files, join(folder, "trial.img"), "512M");
}

ensureSystemDisk();
const folder = mkdtempSync(join(root, "tmp/trial-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, () => process.exit(130));
makeTrialDisk(folder);

const boot = `mount /dev/vdb /mnt && shell=${shell ? "yes" : ""} exec sh /mnt/boot.sh`;
const init = `init=/bin/sh -- -c "${boot}"`;
const drive = (file: string): string[] => ["-drive", `file=${file},format=raw,if=virtio`];
// The machine has no network device, so nothing in it reaches anything else.
const qemu = [
  ...["qemu-system-x86_64", "-machine", "q35", "-accel", "tcg", "-cpu", "qemu64,+rdrand"],
  // The machine's clock counts instructions, so that no timeout sees how slow the emulation is.
  ...["-icount", "shift=0"],
  ...["-smp", "1", "-m", "2048", "-nic", "none", "-snapshot", "-no-reboot"],
  ...["-display", "none", "-monitor", "none", "-serial", "stdio"],
  ...["-kernel", "/vmlinuz", "-initrd", "/initrd.img"],
  ...["-append", `root=/dev/vda rw console=ttyS0 quiet mitigations=off panic=-1 ${init}`],
  ...drive("/system.img"),
  ...drive(`/tmp/${basename(folder)}/trial.img`),
];
const machine = spawn("setpriv", ["--pdeathsig=KILL", "chroot", root, ...qemu], {
  stdio: [shell ? "inherit" : "ignore", "pipe", "inherit"],
});
process.exitCode = 1;
for await (const line of createInterface({ input: machine.stdout })) {
  console.log(line);
  if (line.includes(PASSED)) process.exitCode = 0;
}
