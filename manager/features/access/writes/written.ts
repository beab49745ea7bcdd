/**
 * Reads the specs of a request as its client has written them, before the leader completes them.
 * Labels named `skep.*` on a mount, a network, a secret or a config are Skep's own notes. A limited
 * caller may only send them back, so later checks can trust them.
 */
import { LABEL_PREFIX, STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { networksOf } from "../../../../shared/domain/specs/spec-parts.ts";
import {
  FOLDER_LABEL,
  folderVolumeName,
} from "../../../../shared/domain/volumes/folder-volumes.ts";
import { mountsOf, withMounts } from "../../../../shared/domain/volumes/kept-mounts.ts";
import {
  conform,
  list,
  map,
  object,
  parseJson,
  show,
  string,
} from "../../../../shared/util/document.ts";
import type { ClientWrite } from "../../../api/feature.ts";
import type { ReadTx } from "../../../store/types.ts";
import { MEMBER_KINDS } from "../../stacks/members.ts";
import { deny, owns } from "../needs/lacking.ts";
import type { Rights } from "../rights.ts";

const Labels = map(string);
const Mounts = list(object({ Source: string, Target: string, VolumeOptions: object({ Labels }) }));
const Networks = list(object({ Target: string }));
const TaskTemplate = object({ Networks, ContainerSpec: object({ Mounts }) });
const SPEC = object({ Name: string, Labels, Networks, TaskTemplate });
const SPECS = list(SPEC);
const STACK = object({ Services: SPECS, Networks: SPECS, Secrets: SPECS, Configs: SPECS });
const ACTION = object({ Spec: STACK, Mounts, Run: object({ Mounts }) });

function writtenSpecs(asked: ClientWrite): Readonly<Record<string, readonly ServiceSpec[]>> {
  const { name, specJson, argumentsJson } = asked;
  if (specJson?.length) return { [name]: [conform(parseJson(specJson), SPEC, "")] };
  if (!argumentsJson?.length) return {};
  const { Spec = {}, Run, Mounts = [] } = conform(parseJson(argumentsJson), ACTION, "");
  const {
    Services = [],
    Networks: network = [],
    Secrets: secret = [],
    Configs: config = [],
  } = Spec;
  const run = withMounts({}, [...Mounts, ...(Run?.Mounts ?? [])]);
  return { service: [...Services, run], network, secret, config };
}

/** A service's own labels are settings, and ../needs/labels.ts has a rule for each. */
function notesIn(kind: string, spec: ServiceSpec) {
  const places = mountsOf(spec).map(({ Source = "", Target, VolumeOptions }, at) => {
    const { [FOLDER_LABEL]: folder = "", ...others } = VolumeOptions?.Labels ?? {};
    // `skep up` notes the project's folder, which the volume's name spells too.
    const isSpelled =
      Source === folderVolumeName(others[STACK_LABEL] ?? "", folder, Source.slice(-8));
    const field = `TaskTemplate.ContainerSpec.Mounts[${at}].VolumeOptions.Labels`;
    return { field, place: [Source, Target], labels: isSpelled ? others : VolumeOptions?.Labels };
  });
  return (
    kind === "service" ? places : [{ field: "Labels", place: [], labels: spec.Labels }]
  ).flatMap(({ field, place, labels = {} }) =>
    Object.entries(labels)
      .filter(([name]) => name.startsWith(LABEL_PREFIX))
      .map(([name, text]) => ({ field, name, key: JSON.stringify([place, name, text]) })),
  );
}

/** Throws PERMISSION_DENIED, or returns the networks as the request names them. */
export function checkWritten(tx: ReadTx, rights: Rights, asked: ClientWrite): readonly string[] {
  const written = writtenSpecs(asked);
  for (const kind of MEMBER_KINDS) {
    for (const spec of written[kind] ?? []) {
      const stored = tx.by(kind, "name", spec.Name ?? "").find(({ owner }) => owns(rights, owner));
      const had = new Set(notesIn(kind, stored?.spec ?? {}).map(({ key }) => key));
      const added = notesIn(kind, spec).find(({ key }) => !had.has(key));
      if (added === undefined) continue;
      const { field, name } = added;
      deny(
        `${field}: ${show(name)}: only Skep sets that label: expected none, or the one that ${spec.Name ?? "the service"} has`,
        field,
      );
    }
  }
  return (written["service"] ?? []).flatMap(networksOf);
}
