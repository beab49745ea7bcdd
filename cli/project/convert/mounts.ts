/** Converts volumes, binds and tmpfs. paths/ then decides where a bind's path must lie. */

import type { Driver, Mount } from "../../../shared/domain/spec.ts";
import { lastingName } from "../../../shared/node/lasting-name.ts";
import type { VolumeUse } from "../read/model.ts";
import { hasSeveralTasks } from "./lifecycle.ts";
import {
  defined,
  fullName,
  numberOf,
  type Part,
  type ServiceScope,
  someOf,
  stackLabels,
} from "./scope.ts";

type BindOptions = NonNullable<Mount["BindOptions"]>;
type VolumeOptions = NonNullable<Mount["VolumeOptions"]>;

const SOCKET = "/var/run/docker.sock";

const RECURSIVE: Readonly<Record<string, BindOptions>> = {
  disabled: { NonRecursive: true },
  writable: { ReadOnlyNonRecursive: true },
  readonly: { ReadOnlyForceRecursive: true },
};

/** The mounts of `volumes` come first, so that a remark on a mount finds its line. */
export function mountsOf(scope: ServiceScope): Part {
  const { service } = scope;
  const tmpfs = (service.tmpfs ?? []).map(
    (entry) => /^([^:]*):?(.*)$/s.exec(entry)?.slice(1) ?? [],
  );
  const own: readonly Mount[] = [
    ...(service.volumes ?? []).map((use, at) => mountOf(scope, use, at)),
    ...tmpfs
      .filter(([, options]) => !options)
      .map(([Target = ""]): Mount => ({ Type: "tmpfs", Target })),
    ...(service.use_api_socket === true
      ? [{ Type: "bind", Source: SOCKET, Target: SOCKET } as const]
      : []),
  ];
  const borrowed = new Map(borrowedMounts(scope, [scope.name]).map((one) => [one.Target, one]));
  for (const { Target } of own) borrowed.delete(Target);
  const Mounts = someOf([...own, ...borrowed.values()]);
  // A mount takes no owner and few flags, so the engine gets the options as Compose gives them.
  const withOptions = someOf(tmpfs.filter(([, options]) => options));
  return {
    ...(Mounts && { container: { Mounts } }),
    engine: { Tmpfs: withOptions && Object.fromEntries(withOptions) },
  };
}

function mountOf(scope: ServiceScope, use: VolumeUse, at: number): Mount {
  const common: Mount = {
    ...defined<Mount>({
      Type: use.type as Mount["Type"],
      Source: use.source || undefined,
      Target: use.target,
      ReadOnly: use.read_only,
      Consistency: use.consistency,
    }),
  };
  if (use.type === "volume") return { ...common, ...volumeOf(scope, use, at) };
  const options = defined<Mount>({
    BindOptions: use.type === "bind" ? bindOptionsOf(use) : undefined,
    TmpfsOptions: use.type === "tmpfs" ? tmpfsOptionsOf(use) : undefined,
    ImageOptions: use.image?.subpath === undefined ? undefined : { Subpath: use.image.subpath },
  });
  return { ...common, ...options };
}

function bindOptionsOf({ bind }: VolumeUse): BindOptions | undefined {
  if (bind === undefined) return undefined;
  return defined<BindOptions>({
    Propagation: bind.propagation as BindOptions["Propagation"],
    CreateMountpoint: bind.create_host_path || undefined,
    ...RECURSIVE[bind.recursive ?? ""],
  });
}

function tmpfsOptionsOf({ tmpfs }: VolumeUse): Mount["TmpfsOptions"] {
  return defined({ SizeBytes: numberOf(tmpfs?.size), Mode: numberOf(tmpfs?.mode) });
}

function volumeOf(scope: ServiceScope, use: VolumeUse, at: number): Mount {
  const { project } = scope;
  const own = { NoCopy: use.volume?.nocopy, Subpath: use.volume?.subpath };
  if (!use.source && keepsAnonymous(scope, use, at)) return {};
  const declared = use.source ? project.volumes?.[use.source] : undefined;
  const Source = use.source
    ? fullName(project, use.source, declared)
    : anonymousName(scope, use.target);
  checkBoundFolder(scope, declared?.driver_opts?.["device"], at);
  if (declared?.external === true) return { Source, VolumeOptions: { ...defined(own) } };
  const VolumeOptions = defined<VolumeOptions>({
    ...own,
    Labels: stackLabels(project, { ...declared?.labels, ...use.volume?.labels }),
    DriverConfig: defined<Driver>({ Name: declared?.driver, Options: declared?.driver_opts }),
  });
  return { Source, ...(VolumeOptions && { VolumeOptions }) };
}

/** A volume with the options of a bind has no home, and its folder does not travel. */
function checkBoundFolder(
  { folder, service, stored, cluster, say }: ServiceScope,
  device: string | undefined,
  at: number,
): void {
  const isPlaced = stored !== undefined || service.deploy?.placement?.constraints !== undefined;
  if (!`${device}/`.startsWith(`${folder}/`) || isPlaced || cluster.nodes?.length === 1) return;
  const instead = `Mount the folder itself: ${device}:${service.volumes?.[at]?.target}`;
  say(
    "lost",
    ["volumes", at],
    `the volume binds a folder that only the project's machine has. ${instead}`,
  );
}

/** A name would replace the running task, and its anonymous volume would end with it. */
function keepsAnonymous(scope: ServiceScope, { target }: VolumeUse, at: number): boolean {
  const { stored, service, say } = scope;
  const mounts = stored?.TaskTemplate?.ContainerSpec?.Mounts ?? [];
  const keeps = mounts.some((one) => one.Target === target && one.Type === "volume" && !one.Source);
  // The managers give a single replica's volume the name that it has.
  if (keeps && hasSeveralTasks(service)) {
    const message =
      "the service runs with an anonymous volume, whose data are lost when the container is replaced";
    say("notice", ["volumes", at], `${message}. Give the volume a name to keep new data`);
  }
  return keeps;
}

/** Compose hands an anonymous volume on to the next container. In a cluster that takes a name. */
function anonymousName({ project, name, service }: ServiceScope, target: string): string {
  const slot = service.deploy?.mode?.startsWith("global") === true ? "1" : "{{.Task.Slot}}";
  return lastingName(`${project.name}_${name}`, target, slot);
}

/** @param way the services whose `volumes_from` have led here */
function borrowedMounts(scope: ServiceScope, way: readonly string[]): readonly Mount[] {
  const { project, cluster, say } = scope;
  return (scope.service.volumes_from ?? []).flatMap((entry, at) => {
    const [name = "", access] = entry.split(":");
    const service = way.includes(name) ? undefined : project.services?.[name];
    const path = ["volumes_from", at];
    if (service === undefined) {
      say(
        "refused",
        path,
        `${entry}: a container is on one machine. Name the volume in both places`,
      );
      return [];
    }
    const stored = cluster.running.find(({ Name }) => Name === `${project.name}_${name}`);
    // The lender's own conversion makes the remarks on its mounts.
    const lender = { ...scope, name, service, stored, say: () => {} };
    const own = (service.volumes ?? []).map((use, index) => mountOf(lender, use, index));
    const mounts = [...borrowedMounts(lender, [...way, name]), ...own].filter(
      ({ Source }) => Source,
    );
    if (mounts.length === 0 || hasSeveralTasks(service)) {
      const why =
        mounts.length === 0
          ? "the file gives it no volume that outlives its container"
          : "it has several tasks";
      say("refused", path, `${entry}: ${why}. Name the volume in both services`);
    }
    return mounts.map((mount) => ({
      ...mount,
      Source: (mount.Source ?? "").replace("{{.Task.Slot}}", "1"),
      ...(access === "ro" && { ReadOnly: true }),
    }));
  });
}
