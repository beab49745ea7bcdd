/** The project's Compose file and its images. */
import { resolve } from "node:path";
import { stringify } from "yaml";
import type { ResolvedProject } from "../../../../../cli/project/read/project-driver.ts";

export const STACK = "shop";

export interface ComposeMount {
  /** A volume's name or a path. */
  readonly source: string;
  readonly target: string;
  readonly isReadOnly?: boolean;
}

export interface ComposeService {
  readonly service: string;
  readonly image: keyof typeof IMAGES;
  readonly mounts: readonly ComposeMount[];
  readonly replicas: number;
  readonly labels: Readonly<Record<string, string>>;
}

/** A file with one service, which has one mount, or none if the source is empty. */
export type ComposeFile = Omit<ComposeService, "mounts"> & ComposeMount;

interface Image {
  /** The path of its `VOLUME`. */
  readonly volume?: string;
  /** Where its program keeps the data. Absent: at the service's mount, wherever that is. */
  readonly dataPath?: string;
}

export const SERVICE_KEYS = ["db", "postgres"] as const;

export const IMAGES = {
  "app:1": {},
  "web:1": { volume: "/srv/tmp" },
  "db:1": { volume: "/var/lib/db/data", dataPath: "/var/lib/db/data" },
  "db:2": { volume: "/var/lib/db", dataPath: "/var/lib/db/data" },
  "fork:1": { volume: "/opt/fork", dataPath: "/opt/fork" },
} satisfies Record<string, Image>;

export function volumesOfImage(image: string): readonly string[] {
  const { volume }: Image = IMAGES[image];
  return volume === undefined ? [] : [volume];
}

export function serviceIn({ source, target, ...service }: ComposeFile): ComposeService {
  return { ...service, mounts: source === "" ? [] : [{ source, target }] };
}

export function describeService(definition: ComposeService): string {
  const { service, image, mounts, replicas, labels } = definition;
  const parts = [image, ...mounts.map(shortSyntax), replicas !== 1 && `${replicas} replicas`];
  const pairs = Object.entries(labels).map((pair) => pair.join("="));
  return `${service} (${[...parts, ...pairs].filter(Boolean).join(", ")})`;
}

export function isNamed({ source }: Pick<ComposeMount, "source">): boolean {
  return /^\w/.test(source);
}

function shortSyntax({ source, target, isReadOnly }: ComposeMount): string {
  return `${source}:${target}${isReadOnly ? ":ro" : ""}`;
}

function longSyntax({ source, target, isReadOnly }: ComposeMount, folder: string): object {
  const common = { target, ...(isReadOnly && { read_only: true }) };
  return isNamed({ source })
    ? { type: "volume", source, ...common, volume: {} }
    : {
        type: "bind",
        source: resolve(folder, source),
        ...common,
        bind: { create_host_path: true },
      };
}

/** Returns what `docker compose config` makes of a file with these services in that folder. */
export function resolveFile(services: readonly ComposeService[], folder: string): ResolvedProject {
  const networks = { default: { name: `${STACK}_default`, ipam: {} } };
  const project = { name: STACK, services: {}, networks };
  const written = { services: {} };
  for (const { service, image, mounts, replicas, labels } of services) {
    const common = { image, restart: "always", deploy: { replicas, labels } };
    project.services[service] = { ...common, networks: { default: null } };
    written.services[service] = common;
    if (mounts.length === 0) continue;
    project.services[service].volumes = mounts.map((mount) => longSyntax(mount, folder));
    written.services[service].volumes = mounts.map(shortSyntax);
    for (const { source } of mounts.filter(isNamed)) {
      project.volumes = { ...project.volumes, [source]: { name: `${STACK}_${source}` } };
      written.volumes = { ...written.volumes, [source]: null };
    }
  }
  const text = stringify(written, { aliasDuplicateObjects: false });
  const names = services.map(({ service }) => `${service}\n`).join("");
  return {
    project,
    folder,
    files: new Map(),
    variables: new Map(),
    printed: JSON.stringify(project),
    sources: [{ name: "compose.yaml", text }],
    hasAllSources: true,
    compose: async (args) => {
      if (args.join(" ") === "--profile * config --services") return names;
      throw new Error(`the model has no docker compose ${args.join(" ")}`);
    },
  };
}
