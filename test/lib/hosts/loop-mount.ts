/**
 * Freezes, thaws and shuts down the file system of a host's disk image. The same calls would hang
 * or destroy the machine's own file system, so each first checks what it has opened.
 */
import { execFileSync, spawnSync } from "node:child_process";
import {
  closeSync,
  existsSync,
  fstatSync,
  mkdtempSync,
  openSync,
  readFileSync,
  statSync,
} from "node:fs";
import { basename } from "node:path";
import { findCommand } from "../machine.ts";

export const IMAGE_SUFFIX = ".ext4";

/** FIFREEZE, FITHAW and EXT4_IOC_SHUTDOWN, which `fsfreeze` and `xfs_io -x -c shutdown` send. */
const IOCTLS = { freeze: 0xc0045877, thaw: 0xc0045878, shutdown: 0x8004587d };
type Action = keyof typeof IOCTLS;

/**
 * Node has no ioctl, and every Debian has Perl. The flag 2 makes a shutdown flush neither data nor
 * journal. A thaw answers EINVAL if nothing is frozen.
 */
const SEND_IOCTL = `
my ($action, $request) = @ARGV;
my $flags = pack "L", 2;
ioctl STDIN, $request, $flags or ($action eq "thaw" and $!{EINVAL}) or die "$action: $!\\n";
`;

/** Throws unless `mountPoint` is on a loop device of `image`. */
export function controlMount(action: Action, mountPoint: string, image: string): void {
  const descriptor = openMount(mountPoint, image);
  try {
    const args = ["-e", SEND_IOCTL, action, String(IOCTLS[action])];
    execFileSync("perl", args, { stdio: [descriptor, "ignore", "pipe"] });
  } finally {
    closeSync(descriptor);
  }
}

/** Checks the descriptor and not the path, which leads to another file system after an unmount. */
export function openMount(mountPoint: string, image: string): number {
  const descriptor = openSync(mountPoint, "r");
  if (isDeviceOf(image, fstatSync(descriptor).dev)) return descriptor;
  closeSync(descriptor);
  throw new Error(`${mountPoint} is not a mount of ${image}`);
}

/** The kernel shows only the end of the image's path once its host is gone. losetup compares inodes. */
function isDeviceOf(image: string, device: number): boolean {
  if (basename(backingFile(device) ?? "") !== basename(image)) return false;
  return loopDevicesOf(image).some((name) => statSync(name).rdev === device);
}

function backingFile(device: number): string | undefined {
  const major = (device >>> 8) & 0xfff;
  const minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
  const path = `/sys/dev/block/${major}:${minor}/loop/backing_file`;
  return existsSync(path) ? readFileSync(path, "utf8").trimEnd() : undefined;
}

export function loopDevicesOf(image: string): readonly string[] {
  const args = ["--noheadings", "--output=NAME", "--associated", image];
  const names = execFileSync(findCommand("losetup") ?? "losetup", args, { encoding: "utf8" });
  return names.split("\n").filter((name) => name !== "");
}

/**
 * A frozen file system outlives its mounts, and its writers can't be killed. A new mount reaches
 * it even when its host is gone.
 */
export function thawImage(image: string): void {
  if (loopDevicesOf(image).length === 0) return;
  const mountPoint = mkdtempSync(`${image}-`);
  execFileSync("mount", ["-t", "ext4", "-o", "loop", image, mountPoint]); // reuses the device
  try {
    controlMount("thaw", mountPoint, image);
  } finally {
    spawnSync("umount", ["-l", mountPoint]);
  }
}
