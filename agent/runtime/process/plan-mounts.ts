/** Plans a process task's mounts. */
import { type ContainerSpec, DEFAULTS, type Mount } from "../../../shared/domain/spec.ts";
import type { PlacedFile } from "../docker/file-mounts.ts";
import { TaskRejected } from "../runtime.ts";
import { isSet, unexpected } from "./container-fields.ts";
import type { LaunchMount, LaunchUser } from "./launch.ts";

export interface MountContext {
  readonly files: readonly PlacedFile[];
  readonly volumeFolder: string;
}

const SECRETS_FOLDER = "/run/secrets";

export function planMounts(
  taskId: string,
  spec: ContainerSpec,
  user: LaunchUser | null,
  context: MountContext,
): readonly LaunchMount[] {
  const mounts = (spec.Mounts ?? []).map((mount, index) =>
    planMount(mount, index, `${context.volumeFolder}/${taskId}-${index}`, user, context),
  );
  const files = context.files.map(({ hostPath, target }) => bind(hostPath, target, "bind,ro"));
  // Root sees the host's files: without a tmpfs, mount points would stay there.
  const folder =
    user?.uid === 0 && files.some(({ target }) => target.startsWith(`${SECRETS_FOLDER}/`));
  const depthOf = ({ target }: LaunchMount): number => target.split("/").filter(Boolean).length;
  return [
    // As in an engine, an outer mount never hides an inner one, whatever their order in the spec.
    ...mounts.toSorted((a, b) => depthOf(a) - depthOf(b)),
    ...(folder ? [tmpfs(SECRETS_FOLDER, ["mode=0755", "size=1m"])] : []),
    ...files,
  ];
}

function planMount(
  mount: Mount,
  index: number,
  anonymous: string,
  user: LaunchUser | null,
  { volumeFolder }: MountContext,
): LaunchMount {
  const field = `Mounts[${index}]`;
  const {
    Source: source = "",
    Target: target = "",
    BindOptions,
    VolumeOptions,
    TmpfsOptions,
  } = mount;
  if (!target.startsWith("/")) throw unexpected(`${field}.Target`, target, "an absolute path");
  const access = mount.ReadOnly === true ? ["ro"] : [];
  switch (mount.Type ?? DEFAULTS.mount.Type) {
    case "bind": {
      if (!source.startsWith("/")) throw unexpected(`${field}.Source`, source, "an absolute path");
      const {
        Propagation = "",
        NonRecursive,
        ReadOnlyForceRecursive,
        ...others
      } = BindOptions ?? {};
      refuseSet(`${field}.BindOptions`, others);
      if (!/^r?(private|slave)$|^$/.test(Propagation)) {
        throw unexpected(`${field}.BindOptions.Propagation`, Propagation, "rprivate or rslave");
      }
      const options = [NonRecursive === true ? "bind" : "rbind", ...access, Propagation];
      return bind(source, target, options.filter(Boolean).join(","));
    }
    case "volume": {
      const { NoCopy, Labels, DriverConfig, ...others } = VolumeOptions ?? {};
      refuseSet(`${field}.VolumeOptions`, { ...others, DriverOptions: DriverConfig?.Options });
      const driver = DriverConfig?.Name || "local";
      if (driver !== "local") {
        throw unexpected(`${field}.VolumeOptions.DriverConfig.Name`, driver, "local");
      }
      if (!/^[a-zA-Z0-9][a-zA-Z0-9_.-]*$|^$/.test(source)) {
        throw unexpected(`${field}.Source`, source, "a volume's name");
      }
      const folder = source === "" ? anonymous : `${volumeFolder}/${source}`;
      return bind(folder, target, ["rbind", ...access].join(","));
    }
    case "tmpfs": {
      const { SizeBytes = 0, Mode = 0, ...others } = TmpfsOptions ?? {};
      refuseSet(`${field}.TmpfsOptions`, others);
      return tmpfs(target, [
        ...(SizeBytes > 0 ? [`size=${SizeBytes}`] : []),
        ...(Mode > 0 ? [`mode=${Mode.toString(8)}`] : []),
        ...(user === null ? [] : [`uid=${user.uid}`, `gid=${user.gid}`]),
        ...access,
      ]);
    }
    default:
      throw unexpected(`${field}.Type`, mount.Type ?? "", "bind, volume or tmpfs");
  }
}

function refuseSet(field: string, options: object): void {
  const [name] = Object.entries(options).find(([, value]) => isSet(value)) ?? [];
  if (name !== undefined) {
    throw new TaskRejected(`ContainerSpec.${field}.${name}: the process runtime cannot apply it`);
  }
}

function bind(source: string, target: string, options: string): LaunchMount {
  return { type: "none", source, target, options };
}

function tmpfs(target: string, options: readonly string[]): LaunchMount {
  return {
    type: "tmpfs",
    source: "skep",
    target,
    options: ["nosuid", "nodev", ...options].join(","),
  };
}
