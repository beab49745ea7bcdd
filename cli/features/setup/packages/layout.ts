/** The architectures that Skep is packaged for, and where the Debian package puts its files. */

/** In Debian's words. */
export const ARCHITECTURES = ["amd64", "arm64"] as const;

export type Architecture = (typeof ARCHITECTURES)[number];

/** The folder of the bundled Node.js, in Skep's own. */
export const RUNTIME = "runtime";

export const INSTALLED = {
  root: "/usr/lib/skep",
  /** The package for all architectures lacks it, and uses the system's Node.js. */
  node: "/usr/lib/skep/runtime/bin/node",
  skep: "/usr/bin/skep",
  skepd: "/usr/sbin/skepd",
  unit: "skepd.service",
  unitFile: "/usr/lib/systemd/system/skepd.service",
  config: "/etc/skep/skepd.json",
} as const;

/** @param word as `uname -m`, `dpkg --print-architecture` or Node.js has it */
export function architectureOf(word: string): Architecture | undefined {
  if (["amd64", "x86_64", "x64"].includes(word)) return "amd64";
  return ["arm64", "aarch64"].includes(word) ? "arm64" : undefined;
}

/** Neither systemctl nor the scripts of packages sync. A plain `sync` would hang on a dead network mount. */
export const SYNC_SYSTEM = "sync -f /etc /usr /var/lib";
