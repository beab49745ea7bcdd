/**
 * Reads the specs of a request as its client has written them, before the leader completes them.
 * Labels named `skep.*` on a mount, a network, a secret or a config are Skep's own notes. A limited
 * caller may only send them back, so later checks can trust them.
 */
import { LABEL_PREFIX, STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { networksOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { FOLDER_LABEL } from "../../../../shared/domain/volumes/folder-volumes.ts";
import { mountsOf, withMounts } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { conform, list, map, object, show, string } from "../../../../shared/util/document.ts";
import type { ClientWrite } from "../../../api/feature.ts";
import type { ReadTx } from "../../../store/types.ts";
import { MEMBER_KINDS } from "../../stacks/members.ts";
import { deny, owns } from "../needs/lacking.ts";
import type { Rights } from "../rights.ts";
import { argumentsOf } from "./actions.ts";

const Labels = map(string);
const Mounts = list(object({ Source: string, Target: string, VolumeOptions: object({ Labels }) }));
const Networks = list(object({ Target: string }));
const TaskTemplate = object({ Networks, ContainerSpec: object({ Mounts }) });
const FIELDS = { Name: string, Labels, Networks, TaskTemplate };
const SPECS = list(object(FIELDS));
const Spec = object({ Services: SPECS, Networks: SPECS, Secrets: SPECS, Configs: SPECS });
/** A request is one object's spec, a stack's, or a run's. */
const REQUEST = object({ ...FIELDS, Spec, Mounts, Run: object({ Mounts }) });

/** Returns each note's field, by a key that an unchanged note keeps. */
function notesOf(kind: string, spec: ServiceSpec): ReadonlyMap<string, string> {
  const notes = new Map<string, string>();
  const add = (field: string, place: unknown, labels: object = {}): void => {
    for (const [name, text] of Object.entries(labels).filter(([one]) =>
      one.startsWith(LABEL_PREFIX),
    ))
      notes.set(JSON.stringify([place, name, text]), `${field}: ${show(name)}`);
  };
  // A service's own labels are settings, and ../needs/labels.ts has a rule for each.
  if (kind !== "service") add("Labels", "", spec.Labels);
  for (const [at, { Source = "", Target, VolumeOptions }] of mountsOf(spec).entries()) {
    const { [FOLDER_LABEL]: _, ...others } = VolumeOptions?.Labels ?? {};
    // `skep up` labels the volume of a project's folder, whose name says the same.
    const isFolder = Source.startsWith(`${others[STACK_LABEL]}_folder-`);
    const field = `TaskTemplate.ContainerSpec.Mounts[${at}].VolumeOptions.Labels`;
    add(field, [Source, Target], isFolder ? others : VolumeOptions?.Labels);
  }
  return notes;
}

/** Throws PERMISSION_DENIED, or returns the networks as the request names them. */
export function checkWritten(tx: ReadTx, rights: Rights, asked: ClientWrite): readonly string[] {
  const { document } = asked;
  const body =
    document === undefined ? argumentsOf(asked, REQUEST) : conform(document, REQUEST, "");
  const { Services = [], Networks: network, Secrets: secret, Configs: config } = body.Spec ?? {};
  const run = withMounts({}, [...(body.Mounts ?? []), ...(body.Run?.Mounts ?? [])]);
  const written = { service: [...Services, run], network, secret, config, [asked.name]: [body] };
  for (const kind of MEMBER_KINDS) {
    for (const spec of written[kind] ?? []) {
      const stored = tx.by(kind, "name", spec.Name ?? "").find(({ owner }) => owns(rights, owner));
      const had = notesOf(kind, stored?.spec ?? {});
      const [, added] = [...notesOf(kind, spec)].find(([key]) => !had.has(key)) ?? [];
      const expected = `expected none, or the one that ${spec.Name ?? "the service"} has`;
      if (added !== undefined) deny(`${added}: only Skep sets that label: ${expected}`);
    }
  }
  return written.service.flatMap(networksOf);
}
