/** The names that the people use, and how the model writes and reads a service's spec. */
import type { Mount, ServiceSpec } from "../../../../shared/domain/spec.ts";

/** A name of the first team's stack can also be one of the second team's, or of an admin's stack. */
export const TEAM_STACKS = ["store", "store_eu"] as const;
export const ADMIN_STACKS = ["ops", "store_staging"] as const;
export const ADMIN = "root";
export const STACK_LABEL = "com.docker.stack.namespace";

/** Nobody ever gets a grant for this folder of the nodes. */
export const HOST_FOLDER = "/srv/ops";
export const TEAM_FOLDER = "/srv/team";
export const HOSTS = ["pay.corp.example", "www.corp.example", "eu.corp.example", "other.example"];

export const IMAGES = ["app:1", "db:1"];
/** The `VOLUME` of `db:1`. */
export const IMAGE_VOLUME = "/var/lib/db/data";

export const BACKUP_LABELS = {
  "skep.backup": "manual",
  "skep.backup.repository": "backup_url",
  "skep.backup.password": "backup_password",
};

const FAST = { Parallelism: 0, Monitor: 1e9 };

export function newSpec(stack: string, key: string, author: string): ServiceSpec {
  return {
    Name: `${stack}_${key}`,
    Labels: { [STACK_LABEL]: stack },
    Mode: { Replicated: { Replicas: 1 } },
    TaskTemplate: {
      ContainerSpec: { Image: "app:1", Env: [`CODE=${author}`], Mounts: [] },
      Networks: [{ Target: `${stack}_default`, Aliases: [key] }],
    },
    UpdateConfig: { ...FAST, FailureAction: "rollback" },
    RollbackConfig: FAST,
  };
}

/** A volume that the stack's file declares. An `external` one has no label. */
export function declared(stack: string, Source: string, Target: string): Mount {
  return { Type: "volume", Source, Target, VolumeOptions: { Labels: { [STACK_LABEL]: stack } } };
}

export function bind(Source: string): Mount {
  return { Type: "bind", Source, Target: "/host", BindOptions: { CreateMountpoint: true } };
}

export const containerOf = (spec: ServiceSpec) => spec.TaskTemplate?.ContainerSpec ?? {};
export const mountsIn = (spec: ServiceSpec): readonly Mount[] => containerOf(spec).Mounts ?? [];

/** Who has written the program that the tasks run. */
export function authorOf(spec: ServiceSpec): string {
  const variable = containerOf(spec).Env?.findLast((one) => one.startsWith("CODE="));
  return variable?.slice("CODE=".length) ?? "";
}

/** A service has at most two replicas. */
export function namesOf({ Type, Source = "" }: Mount): readonly string[] {
  if (Type !== "volume" || Source === "") return [];
  const name = Source.replace(/^\{\{if .*?\}\}(.*)\{\{end\}\}$/, "$1");
  return [...new Set(["1", "2"].map((slot) => name.replace("{{.Task.Slot}}", slot)))];
}

export const volumesIn = (spec: ServiceSpec): readonly string[] => mountsIn(spec).flatMap(namesOf);

export function foldersIn(spec: ServiceSpec): readonly string[] {
  return mountsIn(spec).flatMap(({ Type, Source = "" }) => (Type === "bind" ? Source : []));
}

export function filesIn(spec: ServiceSpec): readonly (readonly [kind: string, name: string])[] {
  const { Secrets = [], Configs = [] } = containerOf(spec);
  return [
    ...Secrets.map(({ SecretName = "" }) => ["secret", SecretName] as const),
    ...Configs.map(({ ConfigName = "" }) => ["config", ConfigName] as const),
  ];
}

/** Returns the hosts, each with its path if it has one. */
export function routesIn({ Labels = {} }: ServiceSpec): readonly string[] {
  const texts = [Labels["skep.http"], Labels["skep.http.redirect"]];
  return texts.flatMap((text) => text?.replace(":80", "") ?? []);
}

export const hostOf = (route: string): string => route.replace(/\/.*/, "");
export const isAnonymous = (volume: string): boolean => /^[0-9a-f]{64}$/.test(volume);

export function hasAnonymousVolume(spec: ServiceSpec): boolean {
  const isMounted = mountsIn(spec).some(({ Target }) => Target === IMAGE_VOLUME);
  return containerOf(spec).Image === "db:1" && !isMounted;
}

/** True for a mount like the one by which Skep keeps the image's `VOLUME`. */
export function keepsImageVolume(spec: ServiceSpec, { Target, VolumeOptions }: Mount): boolean {
  const isLasting = VolumeOptions?.Labels?.["skep.lasting"] === "image";
  return isLasting && Target === IMAGE_VOLUME && containerOf(spec).Image === "db:1";
}

/** All that the people change in a spec, but for the replicas. The order of mounts means nothing. */
export function settingsOf(spec: ServiceSpec): string {
  const { Image, Env, Labels } = containerOf(spec);
  const mounts = mountsIn(spec)
    .filter((mount) => !keepsImageVolume(spec, mount))
    .map(({ Source, Target, ReadOnly = false, VolumeOptions }) => [
      Source,
      Target,
      ReadOnly,
      VolumeOptions?.NoCopy ?? false,
    ])
    .sort();
  // Skep derives this label, also when a service is scaled.
  const { "io.skep.shared-home": _, ...chosen } = spec.Labels ?? {};
  const labels = [chosen, Labels].map((all) => Object.entries(all ?? {}).sort());
  const ports = spec.EndpointSpec?.Ports?.map(({ PublishedPort }) => PublishedPort) ?? [];
  const constraints = spec.TaskTemplate?.Placement?.Constraints ?? [];
  return JSON.stringify([Image, Env, mounts, labels, filesIn(spec), ports, constraints]);
}

export function describeSpec(spec: ServiceSpec): string {
  const pairs = (labels = {}): string[] => Object.entries(labels).map((pair) => pair.join("="));
  const mounts = mountsIn(spec).map(({ Source = "", Target, ReadOnly, VolumeOptions = {} }) => {
    const options = [ReadOnly && "ro", VolumeOptions.NoCopy && "nocopy"];
    return [Source, Target, ...options, ...pairs(VolumeOptions.Labels)].filter(Boolean).join(":");
  });
  const { Image, Env = [], Labels } = containerOf(spec);
  const { [STACK_LABEL]: _, ...labels } = spec.Labels ?? {};
  const parts = [
    ...[Image, ...Env, ...mounts, ...pairs(labels), ...pairs(Labels)],
    ...filesIn(spec).map((file) => file.join(" ")),
    ...(spec.EndpointSpec?.Ports ?? []).map(({ PublishedPort }) => `port ${PublishedPort}`),
    ...(spec.TaskTemplate?.Placement?.Constraints ?? []),
  ];
  return `${spec.Name} (${parts.join(", ").replaceAll(STACK_LABEL, "stack")})`;
}
