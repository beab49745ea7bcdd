/** Converts secrets and configs, and a service's references to them. */
import type { ConfigSpec, Driver, FileTarget, SecretSpec } from "../../../shared/domain/spec.ts";
import type { FileObject, FileUse, Project, Service } from "../read/model.ts";
import {
  byText,
  defined,
  fullName,
  type Input,
  type Part,
  type Say,
  type ServiceScope,
  someOf,
  stackLabels,
} from "./scope.ts";

export type FileKind = "secrets" | "configs";

/** A secret or a config can't be empty, but a template can print nothing. */
export const EMPTY_FILE: ConfigSpec = { Data: btoa('{{""}}'), Templating: { Name: "golang" } };

export function ownFiles(
  project: Project,
  kind: FileKind,
): readonly (readonly [string, FileObject])[] {
  return Object.entries(project[kind] ?? {}).filter(([, { external }]) => external !== true);
}

export function fileSpecOf(
  input: Input,
  key: string,
  object: FileObject,
  say: Say,
): SecretSpec & ConfigSpec {
  const { project } = input;
  const { driver, driver_opts, template_driver } = object;
  const data = driver === undefined ? dataOf(input, object, say) : undefined;
  const named = { Name: nameOf(input, key, object), Labels: stackLabels(project, object.labels) };
  if (data?.length === 0) return { ...named, ...EMPTY_FILE };
  return {
    ...named,
    ...defined<SecretSpec>({
      Data: data && Buffer.from(data).toString("base64"),
      Driver:
        driver === undefined ? undefined : defined<Driver>({ Name: driver, Options: driver_opts }),
      Templating: template_driver === undefined ? undefined : { Name: template_driver },
    }),
  };
}

/** No update may add the template that `EMPTY_FILE` is, so an empty file is another object. */
function nameOf(input: Input, key: string, object: FileObject = { external: true }): string {
  const hasData = object.external !== true && object.driver === undefined;
  const isEmpty = hasData && dataOf(input, object, () => {})?.length === 0;
  return fullName(input.project, key, object) + (isEmpty ? ".empty" : "");
}

function dataOf({ files, variables }: Input, object: FileObject, say: Say): Uint8Array | undefined {
  const { file: path, environment: variable, content = "" } = object;
  if (variable !== undefined) {
    const value = variables.get(variable);
    if (value !== undefined) return Buffer.from(value);
    say("refused", ["environment"], `${variable} is not set. Export it, or put it into .env`);
    return undefined;
  }
  if (path === undefined) return Buffer.from(content);
  const file = files.get(path) ?? { error: "expected a file" };
  if ("data" in file) return file.data;
  say("refused", ["file"], `${path}: ${file.error}`);
  return undefined;
}

export function referencesOf(scope: ServiceScope): Part {
  const Secrets = someOf(
    usesOf(scope, "secrets").map(({ name, File }) => ({ SecretName: name, File })),
  );
  const Configs = someOf(
    usesOf(scope, "configs").map(({ name, File }) => ({ ConfigName: name, File })),
  );
  return { container: { ...(Secrets && { Secrets }), ...(Configs && { Configs }) } };
}

function usesOf(
  scope: ServiceScope,
  kind: FileKind,
): readonly { name: string; File: FileTarget }[] {
  const { project, service, files } = scope;
  return (service[kind] ?? [])
    .map((use, at) => {
      const object = project[kind]?.[use.source];
      const file = kind === "configs" ? files.get(object?.file ?? "") : undefined;
      // Compose mounts the file itself, so a script stays one.
      const isScript = file !== undefined && "data" in file && file.isExecutable;
      const File = targetOf(use, isScript);
      if (!mayRead(service, File)) scope.say("notice", [kind, at], unreadableText(service, File));
      return { name: nameOf(scope, use.source, object), File };
    })
    .toSorted(byText(({ name }) => name));
}

function targetOf({ source, target, uid, gid, mode }: FileUse, isScript: boolean): FileTarget {
  const given = typeof mode === "string" ? Number.parseInt(mode, 8) : mode;
  const Mode = given ?? (isScript ? 0o555 : 0o444);
  return { Name: target || source, UID: uid || "0", GID: gid || "0", Mode };
}

const ROOT = /^(root|0*)$/;
const NUMBER = /^\d+$/;

/** Only the image knows a name's number and a user's default group, so those may be any id but root's. */
function mayRead(
  { user = "", group_add = [] }: Service,
  { UID, GID, Mode = 0 }: FileTarget,
): boolean {
  const [name = "", group] = user.split(":");
  const mayBe = (who: string | undefined, id = "0"): boolean =>
    who !== undefined && NUMBER.test(who) ? who === id : (who === "root") === (id === "0");
  if (ROOT.test(name) || (Mode & 0o004) !== 0) return true;
  if (mayBe(name, UID) && (Mode & 0o400) !== 0) return true;
  return [group, ...group_add.map(String)].some((one) => mayBe(one, GID)) && (Mode & 0o040) !== 0;
}

/** Compose mounts the file itself, with the owner and the mode that it has on the disk. */
function unreadableText({ user = "" }: Service, { UID, GID, Mode = 0 }: FileTarget): string {
  const [name = ""] = user.split(":");
  const fix = NUMBER.test(name) ? `uid: "${name}"` : "uid to that user's number";
  return `the file gets the owner ${UID}:${GID} and the mode 0${Mode.toString(8)}, so the user ${name} may be unable to read it. Set ${fix}`;
}
