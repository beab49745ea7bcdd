/** A Compose file with two services, which have several mounts and share one. */
import type { ComposeMount, ComposeService } from "../project/compose-file.ts";

export type File = readonly ComposeService[];

const UPLOADS: ComposeMount = { source: "uploads", target: "/uploads" };
const CACHE: ComposeMount = { source: "cache", target: "/cache" };
const DATA: ComposeMount = { source: "./data", target: "/data" };
const PATH: ComposeMount = { source: "/srv/files", target: "/files" };
const SUPPLIED: readonly ComposeMount[] = [
  { source: "./app.conf", target: "/etc/app.conf" },
  { source: "./init.sql", target: "/init/init.sql" },
  { source: "./src", target: "/app/src" },
];

/** The mounts that `web` begins with, and the checkout and client of the deploys. */
export const EDITED = {
  "edit-volumes": { checkout: "ann", mounts: [UPLOADS, CACHE] },
  "edit-laptop": { checkout: "laptop", mounts: [UPLOADS, DATA, PATH] },
  "edit-checkout": { checkout: "ann", mounts: [UPLOADS, DATA, ...SUPPLIED] },
  "edit-stack": { checkout: "ann", client: "stack", mounts: [UPLOADS, CACHE] },
  "edit-docker": { checkout: "laptop", client: "docker", mounts: [UPLOADS, CACHE, PATH] },
  "edit-service": { checkout: "laptop", client: "service", mounts: [UPLOADS, PATH] },
  "edit-page": { checkout: "laptop", client: "page", mounts: [UPLOADS, PATH] },
} as const;
export type EditSetup = keyof typeof EDITED;

export function firstFile(setup: EditSetup): File {
  const common = { replicas: 1, labels: {} };
  return [
    { ...common, service: "worker", image: "app:1", mounts: [UPLOADS] },
    { ...common, service: "web", image: "web:1", mounts: EDITED[setup].mounts },
  ];
}

/** Returns the sources that come with the checkout. */
export function suppliedIn(file: File): readonly string[] {
  const sources = file.flatMap(({ mounts }) => mounts.map(({ source }) => source));
  return sources.filter((source) => SUPPLIED.some((one) => one.source === plainName(source)));
}

/** Like `./app7.conf` for `./app.conf` or `./app3.conf`. */
export function numberedName(name: string, number: number): string {
  return plainName(name).replace(/(\.\w+)?$/, (extension) => `${number}${extension}`);
}

export function plainName(name: string): string {
  return name.replace(/\d+/, "");
}
