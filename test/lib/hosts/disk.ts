/** A host's disk: ext4 on a loop device, which can hang, fail, and lose what was not synced. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { findCommand, installPackage } from "../machine.ts";
import { eventually } from "../wait.ts";
import { CACHE } from "./debian.ts";
import { controlMount, IMAGE_SUFFIX, loopDevicesOf } from "./loop-mount.ts";
import type { Sandbox } from "./sandbox.ts";
import type { System } from "./system.ts";

/** One disk for the data roots of skepd and the engine, or a disk for each. */
export type DiskLayout = "one" | "two";
export type DiskUser = "skepd" | "engine";

/** The image is sparse. */
const SIZE = "32G";
const RELEASE_TIMEOUT_MS = 60_000;

/** Arguments: the image, its mount point, and the folders that the disk holds. */
const MOUNT = `
image=$1 disk=$2
shift 2
mkdir -p "$disk"
mount -t ext4 -o loop,noinit_itable "$image" "$disk"
for folder; do
  source=$disk/$(basename "$(dirname "$folder")")
  mkdir -p "$source" "$folder"
  mount --bind --make-private "$source" "$folder"
  mount --make-shared "$folder"
done
sync -f "$disk"
`;

/** Formats an image once, and keeps it in the cache. The tests' Debian has no mkfs.ext4. */
export function ensureBlankImage(): string {
  const image = join(CACHE, `blank-${SIZE}${IMAGE_SUFFIX}`);
  if (existsSync(image)) return image;
  installPackage("mkfs.ext4", "e2fsprogs");
  mkdirSync(CACHE, { recursive: true });
  const partial = `${image}.${process.pid}`;
  const options = ["-q", "-E", "lazy_itable_init,lazy_journal_init"];
  execFileSync(findCommand("mkfs.ext4") ?? "mkfs.ext4", [...options, partial, SIZE]);
  renameSync(partial, image);
  return image;
}

/** Returns a folder on ext4, whatever the machine's file system is. The sandbox's end unmounts it. */
export async function mountExt4(sandbox: Sandbox): Promise<string> {
  const mountPoint = join(sandbox.folder, "ext4");
  const disk = new Disk(mountPoint);
  await disk.prepare();
  execFileSync("sh", ["-euc", MOUNT, "sh", disk.image, mountPoint]);
  return mountPoint;
}

export class Disk {
  readonly image: string;
  readonly #mountPoint: string;
  readonly #folders: readonly string[];
  #system: System | undefined;

  constructor(mountPoint: string, folders: readonly string[] = []) {
    this.image = `${mountPoint}${IMAGE_SUFFIX}`;
    this.#mountPoint = mountPoint;
    this.#folders = folders;
  }

  /** Call this before each boot. */
  async prepare(): Promise<void> {
    const { image } = this;
    mkdirSync(dirname(image), { recursive: true });
    if (!existsSync(image)) execFileSync("cp", ["--sparse=always", ensureBlankImage(), image]);
    // Until then, a mount would get the last boot's file system, which is shut down.
    const isFree = (): boolean => loopDevicesOf(image).length === 0;
    await eventually(`${image} is unmounted`, RELEASE_TIMEOUT_MS, isFree);
  }

  /** Only the system sees the mount, and its end frees the loop device. */
  mount(system: System): void {
    const [nsenter = "", ...enter] = system.enter;
    const script = ["sh", "-euc", MOUNT, "sh", this.image, this.#mountPoint, ...this.#folders];
    execFileSync(nsenter, [...enter, ...script]);
    this.mountedIn(system);
  }

  /** For a system that mounts and unmounts the disk itself. */
  mountedIn(system: System | undefined): void {
    this.#system = system;
  }

  sync(): void {
    execFileSync("sync", ["-f", this.#path]);
  }

  /** Syncs the disk. Then every write hangs until `thaw` or a power cut. */
  freeze(): void {
    controlMount("freeze", this.#path, this.image);
  }

  thaw(): void {
    controlMount("thaw", this.#path, this.image);
  }

  /** Loses what was not synced, and answers with EIO until the next boot. */
  fail(): void {
    controlMount("shutdown", this.#path, this.image);
    this.thaw(); // writers that hang get the error too
  }

  /** Must come before the end of the system's processes, which would flush the disk. */
  powerOff(): void {
    if (this.#system !== undefined) this.fail();
    this.#system = undefined;
  }

  get #path(): string {
    if (this.#system === undefined) throw new Error(`${this.image} is not mounted`);
    return this.#system.file(this.#mountPoint);
  }
}

/** @param roots the data root of each user */
export function planDisks(
  folder: string,
  layout: DiskLayout,
  roots: Readonly<Record<DiskUser, string>>,
): Readonly<Record<DiskUser, Disk>> {
  if (layout === "two") {
    const skepd = new Disk(join(folder, "skepd-disk"), [roots.skepd]);
    return { skepd, engine: new Disk(join(folder, "engine-disk"), [roots.engine]) };
  }
  const disk = new Disk(join(folder, "data-disk"), [roots.skepd, roots.engine]);
  return { skepd: disk, engine: disk };
}
