/** The rule against a new database that is told to persist its data, and has nowhere to keep them. */

import type { SeenVolumes } from "../../shared/domain/api/stack.ts";
import { databaseOfImage } from "../../shared/domain/images/databases.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import {
  DISCARD_ADVICE,
  discardsImageVolumes,
  isScratch,
} from "../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { isSystemPath } from "../../shared/domain/volumes/system-paths.ts";
import type { ConfigId } from "../../shared/util/ids.ts";
import {
  type ChangeRule,
  type ClientChange,
  eachService,
  type Fact,
  WRITTEN_SPECS,
} from "../judge/change.ts";
import { isPreviewOwner } from "../store/previews.ts";
import type { ReadTx } from "../store/types.ts";
import { hasOwnData } from "../volumes/mounts/records.ts";
import { declaredVolumesOf } from "./questions-driver.ts";

/** What a stack's deploy has read of its images, by the names of the services. */
export const SEEN_VOLUMES: Fact<ReadonlyMap<string, SeenVolumes>> = { name: "seen volumes" };

/** Each matches a command, a variable or a config. */
const PERSISTENCE: readonly RegExp[] = [
  /(?:--|^\s*)appendonly[ =]+["']?yes/im,
  /--save[ =]+["']?\d/,
  /--(?:data-?dir|db-?path)\b/,
  /^(?:\w+_AOF_ENABLED=yes|(?:PGDATA|ETCD_DATA_DIR|MEILI_DB_PATH)=.)/,
];

export const UNKEPT_DATABASE: ChangeRule = {
  id: "unkept-database",
  verdict: "asks",
  protects: "a database's data",
  finds: "create a well-known database that is told to persist its data, and has no volume",
  instead: "mount a volume, or the label `skep.image-volumes=discard`",
  check: eachService(WRITTEN_SPECS, ({ name, stored, service }, change) => {
    if (stored !== undefined || service === undefined || !hasOwnData(service)) return [];
    const { spec } = service;
    if (discardsImageVolumes(spec) || isPreviewOwner(change.after, service.owner)) return [];
    const database = databaseOfImage(imageOf(spec));
    const hasPlace = mountsOf(spec).some((one) => !one.ReadOnly && !isSystemPath(one.Source ?? ""));
    if (database === undefined || hasPlace || !isToldToPersist(change.after, spec)) return [];
    if (!pathsOf(change, service)?.every((path) => isScratch(spec, path))) return [];
    const text = `${name}: ${database.name} is told to persist its data, but has no volume, and its image has no VOLUME for them. They would be lost whenever its container is replaced`;
    return [{ text, ahead: `Mount a volume at the folder of its data. ${DISCARD_ADVICE}` }];
  }),
};

function isToldToPersist(tx: ReadTx, spec: ServiceSpec): boolean {
  const {
    Command = [],
    Args = [],
    Env = [],
    Configs = [],
  } = spec.TaskTemplate?.ContainerSpec ?? {};
  const files = Configs.map(({ ConfigID }) => tx.get("config", ConfigID as ConfigId)?.data);
  const texts = [
    [...Command, ...Args].join(" "),
    ...Env,
    ...files.map((data) => new TextDecoder().decode(data)),
  ];
  return texts.some((text) => PERSISTENCE.some((pattern) => pattern.test(text)));
}

/** Returns undefined if nobody could read the image. */
function pathsOf(change: ClientChange, service: Service): readonly string[] | undefined {
  const [seen] = change.facts(SEEN_VOLUMES);
  if (seen !== undefined) return seen.get(service.spec.Name ?? "")?.Paths;
  return declaredVolumesOf(change.after, service, change.views);
}
