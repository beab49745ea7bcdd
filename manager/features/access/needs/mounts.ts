/** What a container's mounts, secrets and configs need. */
import { apiAccessOf, USUAL_SOCKETS } from "../../../../shared/domain/labels/api-access.ts";
import type {
  ConfigReference,
  FileTarget,
  Mount,
  SecretReference,
} from "../../../../shared/domain/spec.ts";
import { isVolumeName } from "../../../../shared/domain/volumes/copy-names.ts";
import { FOLDER_LABEL } from "../../../../shared/domain/volumes/folder-volumes.ts";
import { LASTING_LABEL } from "../../../../shared/domain/volumes/image-volumes.ts";
import { KEPT_LABEL } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { READ_ONLY } from "../../../../shared/features/access/grants.ts";
import type { ConfigId, SecretId } from "../../../../shared/util/ids.ts";
import { isInFolder, plainPath } from "../../../../shared/util/plain-path.ts";
import { patternOf } from "../../../store/volume-patterns.ts";
import { otherLabels } from "./labels.ts";
import { ifForeign } from "./names.ts";
import {
  ADMIN,
  allow,
  allowance,
  type Finding,
  FREE,
  Rule,
  type Rules,
  type Scene,
} from "./rules.ts";
import { hadOptions, hasOptions, isClaimable, isOwnVolume } from "./volumes.ts";

/** Podman joins a mount's fields with commas and parses them again, so one could add another. */
function isPlain(text: string | undefined): text is string {
  return text !== undefined && !/[,"\p{C}]/u.test(text);
}

const PLAIN_TEXT: Rule<unknown> = new Rule("", (_parent, _scene, value = "") =>
  isPlain(String(value)) ? [] : [ADMIN],
);

const TMPFS_OPTION =
  /^(?:r[ow]|(?:no)?(?:exec|suid|atime)|nodev|relatime|(?:size|mode|[ug]id|nr_inodes)=\d+[a-z%]*)$/i;

export function arePlainTmpfsOptions(options: readonly string[]): boolean {
  return options.every((option) => option === "" || TMPFS_OPTION.test(option));
}

function climbs(path: string): boolean {
  return path.split("/").includes("..");
}

/** A grant covers no path below its own, because a task could have put a link there. */
function ofBind({ ReadOnly, BindOptions }: Mount, path: string, scene: Scene): readonly Finding[] {
  if (!path.startsWith("/") || climbs(path)) return [ADMIN];
  const plain = plainPath(path);
  if (USUAL_SOCKETS.some((socket) => plainPath(socket) === plain)) {
    return [{ grant: apiAccessOf(scene.spec) === "read" ? "socket=read" : "socket=full" }];
  }
  const onlyReads = ReadOnly === true && BindOptions?.ReadOnlyNonRecursive !== true;
  const showsSocket = USUAL_SOCKETS.some((socket) => isInFolder(socket, plain));
  return [
    { grant: `path=${plain}${onlyReads ? READ_ONLY : ""}` },
    ...(showsSocket ? [{ grant: "socket=full" }] : []),
  ];
}

function ofVolume(mount: Mount, name: string, scene: Scene): readonly Finding[] {
  if (name === "") return [];
  if (!isVolumeName(name.replaceAll("#", "1"))) return [ADMIN];
  if (isOwnVolume(scene, name) || isClaimable(scene, { name, mount })) {
    return hadOptions(scene.tx, name) && !hasOptions(mount) ? [allow("volume-options")] : [];
  }
  return [{ grant: `volume=${name}${mount.ReadOnly ? READ_ONLY : ""}` }];
}

function ofSource(mount: Mount, scene: Scene): readonly Finding[] {
  const source = patternOf(mount.Source ?? "", scene.spec.Name);
  // Such a template may mean any volume, also an admin's.
  if (source === undefined && mount.Type === "volume" && scene.isOwn(undefined)) return [];
  if (!isPlain(source)) return [ADMIN];
  switch (mount.Type ?? "bind") {
    case "bind":
      return ofBind(mount, source, scene);
    case "volume":
      return ofVolume(mount, source, scene);
    case "tmpfs":
      return [];
    case "image":
      return [allow("image-mounts")];
    case "npipe":
    case "cluster":
      return [ADMIN];
  }
}

/** These give a service no power. ../writes/written.ts keeps a limited caller from setting them. */
const VOLUME_LABELS = [LASTING_LABEL, FOLDER_LABEL, KEPT_LABEL, "skep.migrate.was-start-first"];

export const MOUNT_RULES: Rules<Mount> = {
  Type: FREE,
  Source: new Rule("--path, --socket, --volume or --allow image-mounts", ofSource),
  Target: new Rule("", ({ Target = "" }, { spec }) =>
    isPlain(patternOf(Target, spec.Name)) ? [] : [ADMIN],
  ),
  ReadOnly: FREE,
  Consistency: PLAIN_TEXT,
  BindOptions: {
    Propagation: allowance("namespaces", ({ Propagation = "" }) => !/shared/.test(Propagation)),
    NonRecursive: FREE,
    CreateMountpoint: FREE,
    ReadOnlyNonRecursive: FREE,
    ReadOnlyForceRecursive: FREE,
  },
  VolumeOptions: {
    NoCopy: FREE,
    Labels: new Rule("--label", ({ Labels }, scene) => otherLabels(Labels, scene, VOLUME_LABELS)),
    Subpath: new Rule("", ({ Subpath = "" }) =>
      isPlain(Subpath) && !climbs(Subpath) ? [] : [ADMIN],
    ),
    DriverConfig: {
      Name: allowance("volume-options", ({ Name }) => Name === "local"),
      Options: allowance("volume-options"),
    },
  },
  ImageOptions: { Subpath: PLAIN_TEXT },
  TmpfsOptions: {
    SizeBytes: FREE,
    Mode: FREE,
    Options: allowance("volume-options", ({ Options = [] }) =>
      arePlainTmpfsOptions(Options.map((option) => option.join("="))),
    ),
  },
  ClusterOptions: {},
};

const SET_ID_BITS = 0o6000;

/** A node keeps the file on its own disk, and binds it. */
const FILE_RULES: Rules<FileTarget> = {
  Name: PLAIN_TEXT,
  UID: FREE,
  GID: FREE,
  Mode: allowance("privileged", ({ Mode = 0 }) => (Mode & SET_ID_BITS) === 0),
};

export const SECRET_REFERENCE_RULES: Rules<SecretReference> = {
  File: FILE_RULES,
  SecretID: FREE,
  SecretName: new Rule("--secret", ({ SecretID = "", SecretName = "" }, scene) =>
    ifForeign(scene, "secret", scene.tx.get("secret", SecretID as SecretId), SecretName),
  ),
};

export const CONFIG_REFERENCE_RULES: Rules<ConfigReference> = {
  File: FILE_RULES,
  Runtime: {},
  ConfigID: FREE,
  ConfigName: new Rule("--config", ({ ConfigID = "", ConfigName = "" }, scene) =>
    ifForeign(scene, "config", scene.tx.get("config", ConfigID as ConfigId), ConfigName),
  ),
};
