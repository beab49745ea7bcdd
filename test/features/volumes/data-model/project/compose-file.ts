/** The project's Compose file, which has one service with at most one mount, and its images. */
import { join } from "node:path";
import { stringify } from "yaml";
import type { ResolvedProject } from "../../../../../cli/project/read/project-driver.ts";
import { STACK } from "../operator.ts";

export interface ComposeFile {
  readonly service: (typeof SERVICE_KEYS)[number];
  readonly image: keyof typeof IMAGES;
  /** A volume's name or a path. Empty: the service has no mount. */
  readonly source: string;
  readonly target: string;
  readonly replicas: number;
  readonly labels: Readonly<Record<string, string>>;
}

interface Image {
  /** The path of its `VOLUME`. */
  readonly volume?: string;
  /** Where its program keeps the data. Absent: at the service's mount, wherever that is. */
  readonly dataPath?: string;
}

export const SERVICE_KEYS = ["db", "postgres"] as const;

export const IMAGES = {
  "app:1": {},
  "db:1": { volume: "/var/lib/db/data", dataPath: "/var/lib/db/data" },
  "db:2": { volume: "/var/lib/db", dataPath: "/var/lib/db/data" },
  "fork:1": { volume: "/opt/fork", dataPath: "/opt/fork" },
} satisfies Record<string, Image>;

export function volumesOfImage(image: string): readonly string[] {
  const { volume }: Image = IMAGES[image];
  return volume === undefined ? [] : [volume];
}

export function describeFile(file: ComposeFile): string {
  const { service, image, source, target, replicas, labels } = file;
  const parts = [image, source && `${source}:${target}`, replicas !== 1 && `${replicas} replicas`];
  const pairs = Object.entries(labels).map((pair) => pair.join("="));
  return `${service} (${[...parts, ...pairs].filter(Boolean).join(", ")})`;
}

/** Returns what `docker compose config` makes of the file in that folder. */
export function resolveFile(file: ComposeFile, folder: string): ResolvedProject {
  const { service, image, source, target, replicas, labels } = file;
  const isNamed = /^\w/.test(source);
  const path = source.startsWith(".") ? join(folder, source) : source;
  const mount = isNamed
    ? { type: "volume", source, target, volume: {} }
    : { type: "bind", source: path, target, bind: { create_host_path: true } };
  const common = { image, restart: "always", deploy: { replicas, labels } };
  const project = {
    name: STACK,
    services: {
      [service]: { ...common, networks: { default: null }, ...(source && { volumes: [mount] }) },
    },
    networks: { default: { name: `${STACK}_default`, ipam: {} } },
    ...(isNamed && { volumes: { [source]: { name: `${STACK}_${source}` } } }),
  };
  const text = stringify({
    services: { [service]: { ...common, ...(source && { volumes: [`${source}:${target}`] }) } },
    ...(isNamed && { volumes: { [source]: null } }),
  });
  return {
    project,
    folder,
    files: new Map(),
    variables: new Map(),
    printed: JSON.stringify(project),
    sources: [{ name: "compose.yaml", text }],
    hasAllSources: true,
    compose: async (args) => {
      if (args.join(" ") === "--profile * config --services") return `${service}\n`;
      throw new Error(`the model has no docker compose ${args.join(" ")}`);
    },
  };
}
