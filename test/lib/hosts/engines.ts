/** The hosts' container engines, with their Debian releases. */
import { fileURLToPath } from "node:url";
import { TOOLS } from "../machine.ts";
import { CONDA } from "./conda-packages.ts";

export type EngineName =
  "docker-20" | "docker-28" | "docker-28-containerd" | "docker-29" | "podman" | "none";

export interface DebianRelease {
  readonly suite: string;
  readonly packages: readonly string[];
  /** Checks that the root file system is complete. */
  readonly works: string;
}

type DaemonCommand = (folder: string, socket: string) => readonly string[];

interface EngineKind {
  readonly release: DebianRelease;
  /** Without one, tasks are processes. */
  readonly command?: DaemonCommand;
  /** A folder in the cache. If it exists, its programs replace Debian's. */
  readonly programs?: string;
}

export const CLI_28 = `${CONDA["docker-cli-28"].folder}/bin`;
export const CLI_29 = `${CONDA["docker-cli"].folder}/bin`;
/** No package source has this engine: see CONTRIBUTING.md. */
export const DOCKER_29 = "docker-29";

const ENGINE_WORKS = "dockerd --version && nft --version && docker-init --version";

/** Docker 20.10.24, nftables 1.0.6. */
export const BOOKWORM: DebianRelease = {
  suite: "bookworm",
  packages: [
    ...["busybox-static", "ca-certificates", "curl", "docker.io", "iproute2", "iptables"],
    ...["iputils-ping", "libstdc++6", "mount", "nftables", "procps", "util-linux"],
    ...["wireguard-go", "wireguard-tools", "haproxy", "restic", "rsync"],
  ],
  works: ENGINE_WORKS,
};
/** When written: Docker 28.5, nftables 1.1.7, Podman 5.8. */
export const FORKY: DebianRelease = {
  suite: "forky",
  packages: [
    ...new Set(Object.values(TOOLS).map(({ debianPackage }) => debianPackage)),
    ...["bsdutils", "ca-certificates", "libstdc++6", "mount", "openssh-client", "procps"],
    ...["docker-cli", "docker-buildx", "docker-compose"],
    ...["podman", "crun", "netavark", "aardvark-dns"],
    ...["bind9-dnsutils", "dnsmasq-base", "etcd-client", "etcd-server", "socat", "ufw"],
    ...["acl", "attr", "binutils", "nghttp2-client", "xz-utils"],
  ],
  works: ENGINE_WORKS,
};

/** What a hoster's image has, with busybox for the boot and libfaketime for a wrong clock. */
const BARE = [
  ...["ca-certificates", "dbus", "iproute2", "openssh-server", "procps", "sudo", "systemd-sysv"],
  ...["util-linux", "busybox-static", "libfaketime"],
];
const BARE_WORKS = "test -x /usr/sbin/sshd && ! command -v node && ! command -v dockerd";
export const BARE_BOOKWORM: DebianRelease = {
  suite: "bookworm",
  packages: BARE,
  works: BARE_WORKS,
};
export const BARE_TRIXIE: DebianRelease = { suite: "trixie", packages: BARE, works: BARE_WORKS };

/** What Skep's package depends on or recommends, by the names that Debian 12 and 13 share. */
export const FOR_SKEP: readonly string[] = [
  ...["docker.io", "haproxy", "iptables", "libatomic1", "libstdc++6", "mount", "nftables"],
  ...["restic", "rsync", "wireguard-go", "wireguard-tools"],
];

/**
 * A machine before Skep's installation, with its package's dependencies, and Debian's Node.js,
 * which is too old for Skep: Docker 26.1, nftables 1.1.3.
 */
export const TRIXIE: DebianRelease = {
  suite: "trixie",
  packages: [...BARE, ...FOR_SKEP, "curl", "docker-cli", "nodejs"],
  works: "dockerd --version && nft --version && node --version",
};

/** The same with Podman 5.4. */
export const TRIXIE_PODMAN: DebianRelease = {
  suite: "trixie",
  packages: [
    ...TRIXIE.packages.filter((name) => name !== "docker.io"),
    ...["podman", "crun", "netavark", "aardvark-dns"],
  ],
  // Podman does not run without /proc.
  works: "test -x /usr/bin/podman && nft --version",
};

/** The source of the images in test/features: volumes/entrusted, stacks and sites. */
export const SERVERS: DebianRelease = {
  suite: "bookworm",
  packages: [
    "postgresql-15",
    "nginx",
    "redis-server",
    ...["php8.2-cli", "php8.2-fpm", "php8.2-pgsql", "php8.2-redis"],
    // The packages of deploy/stacks/wildcard/Dockerfile.
    ...["curl", "jq", "lego"],
  ],
  works: "/usr/lib/postgresql/15/bin/postgres --version",
};

export const dockerd: DaemonCommand = (folder, socket) => [
  "dockerd",
  `--data-root=${folder}/data`,
  `--exec-root=${folder}/exec`,
  `--pidfile=${folder}/dockerd.pid`,
  `--host=unix://${socket}`,
];

/** Podman's default limits are too high inside a container. */
export const PODMAN_SETTINGS = fileURLToPath(new URL("./podman.conf", import.meta.url));

const podman: DaemonCommand = (folder, socket) => [
  ...["env", `CONTAINERS_CONF_OVERRIDE=${PODMAN_SETTINGS}`, "podman"],
  `--root=${folder}/data`,
  `--runroot=${folder}/exec`,
  ...["system", "service", "--time=0", `unix://${socket}`],
];

export const ENGINES: Readonly<Record<EngineName, EngineKind>> = {
  "docker-20": { release: BOOKWORM, command: dockerd },
  "docker-28": { release: FORKY, command: dockerd, programs: CLI_28 },
  // The image store that Docker 29 uses by default.
  "docker-28-containerd": {
    release: FORKY,
    command: (...where) => [...dockerd(...where), "--feature=containerd-snapshotter"],
    programs: CLI_29,
  },
  "docker-29": { release: FORKY, command: dockerd, programs: DOCKER_29 },
  podman: { release: FORKY, command: podman, programs: CLI_29 },
  none: { release: FORKY, programs: CLI_28 },
};
