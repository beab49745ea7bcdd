/** The project's folders. They are real, because `skep up` looks at its own machine's disk. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import type { DiskMachine } from "../disk-machine.ts";

/** Ann and Bob work on the manager. */
export const CHECKOUTS = ["ann", "bob", "laptop"] as const;
export type Checkout = (typeof CHECKOUTS)[number];

export class Checkouts {
  readonly root = realpathSync(mkdtempSync(join(tmpdir(), "skep-data-model-")));

  constructor() {
    for (const checkout of CHECKOUTS) {
      mkdirSync(this.folderOf(checkout), { recursive: true });
      writeFileSync(join(this.folderOf(checkout), "compose.yaml"), "");
    }
  }

  folderOf(checkout: Checkout): string {
    return join(this.root, checkout, "shop");
  }

  isOnManager(path: string): boolean {
    return path.startsWith(this.root) && !path.startsWith(this.folderOf("laptop"));
  }

  /** Gives the checkouts the files and folders that they have on the manager's disk. */
  mirror(manager: DiskMachine): void {
    for (const path of [...manager.folders.keys()].filter((one) => this.isOnManager(one))) {
      const isFile = extname(path) !== "";
      if (!isFile) mkdirSync(path, { recursive: true });
      if (manager.folderAt(path)?.hasContent) writeFileSync(isFile ? path : join(path, "rows"), "");
    }
  }

  /** Does nothing for a volume, or for a path outside the checkouts. */
  delete(source: string): void {
    if (this.isOnManager(source)) rmSync(source, { recursive: true, force: true });
  }

  /** `skep node retire` reads and writes the user's settings, which must not be the real ones. */
  async withOwnSettings<Result>(command: () => Promise<Result>): Promise<Result> {
    const { env } = process;
    process.env = { ...env, XDG_CONFIG_HOME: this.root, DOCKER_CONFIG: this.root };
    try {
      return await command();
    } finally {
      process.env = env;
    }
  }

  remove(): void {
    rmSync(this.root, { recursive: true });
  }
}
