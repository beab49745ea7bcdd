/** The programs that tests take from conda-forge, because Debian lacks them or has older ones. */

export interface CondaPackage {
  /** What micromamba is asked for. */
  readonly spec: string;
  /** Below the tests' cache. */
  readonly folder: string;
  /** In that folder's `bin`. */
  readonly command: string;
}

export const CONDA = {
  actionlint: { spec: "actionlint", folder: "conda-actionlint", command: "actionlint" },
  // Debian's build of it starts three times as slowly, and the tests start it thousands of times.
  "docker-cli-28": { spec: "docker-cli=28", folder: "docker-cli-28", command: "docker" },
  "docker-cli": { spec: "docker-cli=29", folder: "docker-cli-29", command: "docker" },
  // What the packages before 0.7.0 include.
  "node-24": { spec: "nodejs=24", folder: "conda-node-24", command: "node" },
  // It has libraries of its own, unlike Node's official build.
  node: { spec: "nodejs=26", folder: "conda-node-26", command: "node" },
  // Debian's Compose does not know `pre_start`.
  "compose-5": { spec: "docker-compose=5", folder: "conda-compose-5", command: "docker-compose" },
  rclone: { spec: "rclone", folder: "conda-rclone", command: "rclone" },
  shellcheck: { spec: "shellcheck", folder: "conda-shellcheck", command: "shellcheck" },
  traefik: { spec: "traefik=3", folder: "conda-traefik-3", command: "traefik" },
} as const satisfies Record<string, CondaPackage>;

export type CondaName = keyof typeof CONDA;
