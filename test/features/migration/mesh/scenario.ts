/** The Swarm's routing mesh needs IPVS, so the trial runs on Debian's own kernel, under qemu. */

import { execFileSync, spawn } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { packageFile } from "../../../../shared/node/package-file.ts";
import { bundle } from "../../../lib/bundle.ts";
import { layOutBusybox } from "../../../lib/engine.ts";
import { debianRoot } from "../../../lib/hosts/debian.ts";
import { flag } from "../../../lib/options.ts";
import { declare } from "../../../programs/program.ts";
import { PASSED } from "./passed.ts";
import { VIRTUAL_MACHINE } from "./release.ts";

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

function makeDisk(folder: string, file: string, size: string): void {
  execFileSync("mkfs.ext4", ["-q", "-F", "-O", "^has_journal", "-d", folder, file, size]);
}

/** The disk is kept beside the emulator. The machine's writes never reach it. */
function ensureSystemDisk(root: string): void {
  if (existsSync(join(root, "system.img"))) return;
  makeDisk(root, `${root}.img`, "4G");
  renameSync(`${root}.img`, join(root, "system.img"));
}

/** Holds Node.js, the build, the image's files and the trial. */
function makeTrialDisk(root: string, folder: string): void {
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

function qemu(folder: string, shell: boolean): readonly string[] {
  const boot = `mount /dev/vdb /mnt && shell=${shell ? "yes" : ""} exec sh /mnt/boot.sh`;
  const init = `init=/bin/sh -- -c "${boot}"`;
  const drive = (file: string): string[] => ["-drive", `file=${file},format=raw,if=virtio`];
  // The machine has no network device, so nothing in it reaches anything else.
  return [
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
}

export const program = declare({
  needs: "hosts",
  options: { shell: flag("ends with a shell in the virtual machine") },
  async run({ shell }, run) {
    const root = await debianRoot(VIRTUAL_MACHINE);
    ensureSystemDisk(root);
    const folder = mkdtempSync(join(root, "tmp/trial-"));
    run.atEnd(() => rmSync(folder, { recursive: true, force: true }));
    makeTrialDisk(root, folder);
    const machine = spawn("setpriv", ["--pdeathsig=KILL", "chroot", root, ...qemu(folder, shell)], {
      stdio: [shell ? "inherit" : "ignore", "pipe", "inherit"],
    });
    let hasPassed = false;
    for await (const line of createInterface({ input: machine.stdout })) {
      console.log(line);
      hasPassed ||= line.includes(PASSED);
    }
    if (!hasPassed) run.fault("the machine ended before the trial had passed");
  },
});
