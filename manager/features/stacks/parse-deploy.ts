/** Parses the frame of a deploy. Each object in it gets the checks of its own route later. */

import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import {
  type Checkout,
  type CommandStart,
  type FoundVolumes,
  MAX_REMOTE_LENGTH,
  MAX_REMOTES,
  type ProjectSource,
  type SeenVolumes,
  type StackObjectKind,
} from "../../../shared/domain/api/stack.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { parseVolumePaths } from "../../../shared/domain/volumes/image-volumes.ts";
import {
  anything,
  boolean,
  choice,
  conform,
  list,
  map,
  object,
  refuse,
  show,
  string,
  type TypeOf,
  uint64,
} from "../../../shared/util/document.ts";
import { NO_BYTES } from "../../api/requests.ts";
import { parseDocument } from "../../control/parse-document.ts";
import { nameKey } from "../../store/schema.ts";
import type { StackWrite } from "./outcome.ts";
import { type GivenVariables, parseDeployVariables } from "./variables/parse.ts";

/** The leader checks a stack in one go, and answers nobody else meanwhile. */
export const MAX_OBJECTS = 500;
const MAX_FILES = 100;
const MAX_FILE_NAME = 512;
const MAX_SOURCE_BYTES = 16_384;
export const STACK_NAME: RegExp = /^[a-zA-Z0-9][\w.-]{0,62}$/;

const NAMED = object({ Name: string });
const LABELLED = object({ Labels: map(string) });
const OBJECTS = list(NAMED);
const SEEN = object({
  Paths: list(string),
  Container: object({ TaskID: string, Volumes: map(string) }),
});
const CHECKOUT = object({ Commit: string, Root: string, Remotes: list(string), IsDirty: boolean });
const SOURCE = object({
  Folder: string,
  FolderID: string,
  ComposeFiles: list(string),
  EnvFiles: list(string),
});
const DEPLOY = object({
  Spec: object({ Networks: OBJECTS, Secrets: OBJECTS, Configs: OBJECTS, Services: OBJECTS }),
  Began: object({ Index: uint64, Count: uint64 }),
  ReadAfter: uint64,
  Variables: anything,
  Prune: boolean,
  Keep: list(string),
  Files: list(string),
  Orphans: list(string),
  RegistryAuth: map(string),
  Check: boolean,
  ChecksVariables: boolean,
  IsPart: boolean,
  RerunJobs: boolean,
  EndSteps: boolean,
  FoundVolumes: object({ NodeID: string, Names: list(string) }),
  SharesVolumes: boolean,
  Checkout: CHECKOUT,
  Source: SOURCE,
  AnonymousVolumes: choice("keep", "renew"),
  SeenVolumes: map(SEEN),
  GuardedTags: list(string),
  Outdated: list(string),
  Untimed: list(string),
});

export interface Deploy {
  readonly documents: Readonly<Record<StackObjectKind, readonly { readonly Name?: string }[]>>;
  readonly began: CommandStart | undefined;
  readonly readAfter: number | undefined;
  readonly variables: GivenVariables | undefined;
  readonly prunes: boolean;
  /** The keys of the names that a prune leaves. */
  readonly kept: ReadonlySet<string>;
  /** Undefined unless the client has read Compose files. */
  readonly files: readonly string[] | undefined;
  /** The keys of the names that those files don't define. */
  readonly orphans: ReadonlySet<string>;
  /** Names of services. */
  readonly guardedTags: ReadonlySet<string> | undefined;
  /** Names of services. */
  readonly outdated: readonly string[];
  /** Names of services. */
  readonly untimed: ReadonlySet<string>;
  readonly isCheck: boolean;
  readonly checksVariables: boolean;
  readonly isPart: boolean;
  readonly rerunsJobs: boolean;
  readonly endsSteps: boolean;
  readonly found: FoundVolumes;
  readonly sharesVolumes: boolean;
  readonly checkout: Checkout | undefined;
  readonly source: ProjectSource | undefined;
  readonly anonymousVolumes: "keep" | "renew" | undefined;
  /** By the service's name. */
  readonly seen: ReadonlyMap<string, SeenVolumes>;
  /** The decoded logins, by the service's name. */
  readonly logins: ReadonlyMap<string, Uint8Array>;
}

export function checkStackName(name: string): void {
  if (STACK_NAME.test(name)) return;
  refuse("stack", `${show(name)}: expected a letter or digit, then up to 62 of those, _, . and -`);
}

export function parseDeploy(document: unknown): Deploy {
  const given = conform(document, DEPLOY, "");
  const { Spec, Prune = false, Check = false, RerunJobs = false, RegistryAuth = {} } = given;
  if (Spec?.Services === undefined) refuse("Spec.Services", "nothing: expected a list");
  const { Networks = [], Secrets = [], Configs = [], Services } = Spec;
  for (const [field, { length }] of Object.entries({ Networks, Secrets, Configs, Services })) {
    if (length > MAX_OBJECTS)
      refuse(
        `Spec.${field}`,
        `the stack has ${length}: expected at most ${MAX_OBJECTS}. Split it into several stacks`,
      );
  }
  if (given.Files?.some((file, at) => at >= MAX_FILES || file.length > MAX_FILE_NAME))
    refuse("Files", `expected at most ${MAX_FILES} names of ${MAX_FILE_NAME} characters`);
  if (given.Keep?.some((name, at) => at >= MAX_OBJECTS || name.length > MAX_FILE_NAME))
    refuse("Keep", `expected at most ${MAX_OBJECTS} names of ${MAX_FILE_NAME} characters`);
  const logins = new Map<string, Uint8Array>();
  for (const [name, text] of Object.entries(RegistryAuth)) {
    const field = `RegistryAuth[${show(name)}]`;
    if (!Services.some(({ Name }) => Name === name)) refuse(field, "expected a service's name");
    if (!/^[A-Za-z0-9+/_-]*={0,2}$/.test(text)) {
      refuse(field, "expected base64url of a JSON document");
    }
    if (text !== "") logins.set(name, new Uint8Array(Buffer.from(text, "base64")));
  }
  const documents = { network: Networks, secret: Secrets, config: Configs, service: Services };
  const found = { NodeID: "", Names: [], ...given.FoundVolumes };
  const seen = Object.entries(given.SeenVolumes ?? {});
  return {
    documents,
    began: given.Began && { Index: 0, Count: 0, ...given.Began },
    readAfter: given.ReadAfter,
    variables: parseDeployVariables(given.Variables),
    prunes: Prune,
    kept: new Set(given.Keep?.map(nameKey)),
    files: given.Files,
    orphans: new Set(given.Orphans?.map(nameKey)),
    guardedTags: given.GuardedTags && new Set(given.GuardedTags),
    outdated: given.Outdated ?? [],
    untimed: new Set(given.Untimed),
    isCheck: Check,
    checksVariables: given.ChecksVariables === true,
    isPart: given.IsPart === true,
    rerunsJobs: RerunJobs,
    endsSteps: given.EndSteps === true,
    found,
    sharesVolumes: given.SharesVolumes === true,
    checkout: given.Checkout && parseCheckout(given.Checkout),
    source: given.Source && parseSource(given.Source),
    logins,
    anonymousVolumes: given.AnonymousVolumes || undefined,
    seen: new Map(seen.map(([name, one]) => [name, parseSeen(name, one)])),
  };
}

function parseCheckout({ Commit = "", Remotes = [], ...rest }: TypeOf<typeof CHECKOUT>): Checkout {
  for (const [field, hash] of Object.entries({ Commit, Root: rest.Root ?? Commit })) {
    if (!/^([0-9a-f]{40}|[0-9a-f]{64})$/.test(hash))
      refuse(`Checkout.${field}`, `${show(hash)}: expected the full hash of a commit`);
  }
  // The refusal quotes no remote, which may have a password.
  const isName = (one: string): boolean =>
    one.length <= MAX_REMOTE_LENGTH && /^(\/|[^@?#]+$)/.test(one);
  if (Remotes.length > MAX_REMOTES || !Remotes.every(isName))
    refuse("Checkout.Remotes", `expected at most ${MAX_REMOTES} names like github.com/acme/shop`);
  return { ...rest, Commit, Remotes };
}

function parseSource(given: TypeOf<typeof SOURCE>): ProjectSource {
  const { Folder = "", FolderID, ComposeFiles = [], EnvFiles = [] } = given;
  const source = { Folder, ...(FolderID && { FolderID }), ComposeFiles, EnvFiles };
  const { length } = jsonBytes(source);
  if (length > MAX_SOURCE_BYTES)
    refuse("Source", `the names have ${length} bytes: expected at most ${MAX_SOURCE_BYTES}`);
  return source;
}

function parseSeen(service: string, { Paths, Container }: TypeOf<typeof SEEN>): SeenVolumes {
  const { TaskID = "", Volumes = {} } = Container ?? {};
  const wrong = [...(Paths ?? []), ...Object.keys(Volumes)].find(
    (path) => parseVolumePaths([path])[0] !== path,
  );
  if (wrong !== undefined) {
    refuse(`SeenVolumes[${show(service)}]`, `${show(wrong)}: expected a normalized absolute path`);
  }
  return { ...(Paths && { Paths }), ...(Container && { Container: { TaskID, Volumes } }) };
}

/**
 * Calls `step` for each object of a kind, in the order of their names. The document has passed the
 * size limit of its own route, and has the stack's label.
 * @returns the results for the objects that were not refused
 */
export function forEachObject<R>(
  { stack, outcome }: StackWrite,
  { documents }: Deploy,
  kind: StackObjectKind,
  step: (document: object, name: string) => R,
): readonly R[] {
  const seen = new Set<string>();
  const sorted = documents[kind].toSorted((a, b) => ((a.Name ?? "") < (b.Name ?? "") ? -1 : 1));
  return sorted.flatMap((given) => {
    const { Name: name = "" } = given;
    const result = outcome.attempt(kind, name, () => {
      if (seen.has(nameKey(name))) refuse("Name", `${show(name)}: expected each name once`);
      seen.add(nameKey(name));
      const sized = parseDocument({ kind, specJson: jsonBytes(given), registryAuth: NO_BYTES });
      return step(withStackLabel(sized, stack), name);
    });
    return result === undefined ? [] : [result];
  });
}

function withStackLabel(document: unknown, stack: string): object {
  const spec = conform(document, LABELLED, "");
  const given = spec.Labels?.[STACK_LABEL] ?? stack;
  if (given !== stack) refuse(`Labels[${show(STACK_LABEL)}]`, `${show(given)}: expected ${stack}`);
  return { ...spec, Labels: { ...spec.Labels, [STACK_LABEL]: stack } };
}
