/** Reads from a spec of the Container Device Interface which devices it names, and what they need. */
import { isCdiName } from "../../../shared/domain/devices/node-devices.ts";
import {
  conform,
  integer,
  list,
  object,
  string,
  type TypeOf,
} from "../../../shared/util/document.ts";

const EDITS = object({
  deviceNodes: list(
    object({ path: string, hostPath: string, type: string, major: integer(0, 2 ** 32) }),
  ),
  mounts: list(object({ hostPath: string })),
});

/** A device's name is left out, because YAML reads `name: 0` as a number. */
const SPEC = object({
  kind: string,
  devices: list(object({ containerEdits: EDITS })),
  containerEdits: EDITS,
});

export interface CdiDevice {
  readonly name: string;
  /** A container with the device can't start while one of these files of the host is missing. */
  readonly files: readonly string[];
}

/** @throws ClusterError for a document of another form */
export function parseCdiSpec(document: unknown): readonly CdiDevice[] {
  const { kind, devices = [], containerEdits } = conform(document, SPEC, "");
  const common = filesOf(containerEdits);
  return devices
    .map((device) => ({
      name: `${kind}=${(device as { readonly name?: unknown }).name ?? ""}`,
      files: [...filesOf(device.containerEdits), ...common],
    }))
    .filter(({ name }) => isCdiName(name));
}

/** The engine looks at a device file only if the spec lacks its type or its numbers. */
function filesOf({ deviceNodes = [], mounts = [] }: TypeOf<typeof EDITS> = {}): readonly string[] {
  const nodes = deviceNodes.filter(({ type, major }) => !type || (!major && type !== "p"));
  return [
    ...nodes.map(({ path = "", hostPath }) => hostPath || path),
    ...mounts.map(({ hostPath = "" }) => hostPath),
  ].filter((path) => path.startsWith("/"));
}
