/**
 * Says which values of a spec are only for those who may deploy it, and hides them. Names stay.
 *
 * A copy has only the fields that the schema knows. private-fields.test.ts lists each text that it
 * keeps, so a new field fails that test until somebody has decided whether it is private.
 */
import type { Shape } from "../../util/document.ts";
import { LABELS } from "../gen/labels.ts";
import { BUILD_RECORD_LABEL, HOOK_LABEL_NAMES } from "../labels/service-labels.ts";
import { STEPS_DIGEST_LABEL } from "../labels/step-label.ts";
import type { Labels } from "../spec.ts";
import { namesCredential } from "./credentials.ts";

export const HIDDEN = "[hidden]";

/**
 * Returns the text that stands for a private value. A command comes as its words.
 * @param field such as `TaskTemplate.ContainerSpec.Env.PASSWORD`, without the indexes of lists
 */
export type Hide = (field: string, value: readonly string[]) => string;

type Rule = (value: never, field: string, hide: Hide) => unknown;

const text = (value: string, field: string, hide: Hide): string => hide(field, [value]);

const command = (words: readonly string[], field: string, hide: Hide): readonly string[] =>
  words.length === 0 ? words : [hide(field, words)];

/** The first word of a health check only says how to run the rest. */
function healthTest(words: readonly string[], field: string, hide: Hide): readonly string[] {
  const [kind = "", ...rest] = words;
  if (!["NONE", "CMD", "CMD-SHELL"].includes(kind)) return command(words, field, hide);
  return [kind, ...command(rest, field, hide)];
}

function variables(entries: readonly string[], field: string, hide: Hide): readonly string[] {
  return entries.map((entry) => {
    const [name = ""] = entry.split("=", 1);
    if (name === entry) return entry;
    return `${name}=${text(entry.slice(name.length + 1), `${field}.${name}`, hide)}`;
  });
}

function withoutQuery(path: string, field: string, hide: Hide): string {
  return path.replace(/(?<=\?).+/s, (query) => text(query, field, hide));
}

/** Such as `postgres://app:secret@db`. */
const URL_WITH_PASSWORD = /:[^\s/:@]+@(?!sha256:)/;
const OPEN_OPTION =
  /^(?:type|device|encrypted|max-size|max-file|max-buffer-size|mode|compress|com\.docker\.network\..*)$/;
/** A mount's `o` may have a share's password. These flags say whether the volume is a folder. */
const OPEN_FLAG = /^(?:r?bind|ro|rw)$/;

function option(name: string, value: string, field: string, hide: Hide): string {
  if (value === "" || (OPEN_OPTION.test(name) && !URL_WITH_PASSWORD.test(value))) return value;
  if (name !== "o") return text(value, field, hide);
  const open = value.split(",").filter((flag) => OPEN_FLAG.test(flag));
  const rest = value.split(",").filter((flag) => !OPEN_FLAG.test(flag));
  return [...open, ...command(rest, field, hide)].join(",");
}

/** The digests are of commands and variables, and would confirm a guess. */
const PRIVATE_LABELS: readonly string[] = [
  ...Object.values(HOOK_LABEL_NAMES),
  LABELS.engineOptions.name,
  STEPS_DIGEST_LABEL,
  BUILD_RECORD_LABEL,
];
const CHECK_LABELS: readonly string[] = [HOOK_LABEL_NAMES.check, HOOK_LABEL_NAMES.standby];
const OWN_LABEL = /^(?:skep|io\.skep|com\.docker)\./;
/** As `user:$2y$…`, which an earlier release may have stored in any label. */
const PASSWORD_HASH = /:(?:\$|\{SHA\})/;
/** What Kubernetes allows in a label, and commas. No hash, header, URL or command line fits. */
const PLAIN_WORD = /^[\w.,-]{0,63}$/;
const TELLING_NAME = /auth|header|command|cmd|exec|script|hook|credential|env(?:ironment)?[._]/i;

/** Other programs are configured by labels too, so of theirs only tags like `team=shop` are open. */
function isPrivateLabel(name: string, value: string): boolean {
  if (PRIVATE_LABELS.includes(name)) return true;
  if (OWN_LABEL.test(name)) return URL_WITH_PASSWORD.test(value) || PASSWORD_HASH.test(value);
  return !PLAIN_WORD.test(value) || TELLING_NAME.test(name) || namesCredential(name);
}

/** A traffic check stays valid, because the service's state depends on having one. */
function label(name: string, value: string, field: string, hide: Hide): string {
  if (!CHECK_LABELS.includes(name)) {
    return isPrivateLabel(name, value) ? text(value, field, hide) : value;
  }
  if (/^\d+\//.test(value)) return withoutQuery(value, field, hide);
  return `cmd:${text(value.replace(/^cmd:\s*/, ""), field, hide)}`;
}

function eachOf(rule: typeof label): (pairs: Labels, field: string, hide: Hide) => Labels {
  return (pairs, field, hide) =>
    Object.fromEntries(
      Object.entries(pairs).map(([name, value]) => [
        name,
        rule(name, value, `${field}.${name}`, hide),
      ]),
    );
}

/** The private fields of all kinds of specs, by their kind and name. */
const RULES: Readonly<Record<string, Rule>> = {
  "list Env": variables,
  "list Command": command,
  "list Args": command,
  "list Cmd": command,
  "list Test": healthTest,
  "string Path": withoutQuery,
  "string EngineOptions": (json: string, field, hide) =>
    JSON.stringify({ [text(json, field, hide)]: true }),
  "string SigningCAKey": text,
  "map Options": eachOf(option),
  "map DriverOpts": eachOf(option),
  "map Labels": eachOf(label),
};

const hideAlike: Hide = () => HIDDEN;

/**
 * Returns a copy without private values, and without unknown fields and the data of files.
 * @example withoutValues(spec, SERVICE_SPEC)
 */
export function withoutValues<Spec>(spec: Spec, shape: Shape<Spec>, hide: Hide = hideAlike): Spec {
  return copyOf(spec, shape, "", hide) as Spec;
}

export function labelsWithoutValues(labels: Labels, hide: Hide = hideAlike): Labels {
  return eachOf(label)(labels, "Labels", hide);
}

function copyOf(value: unknown, shape: Shape, field: string, hide: Hide): unknown {
  if (shape.kind === "list") {
    return (value as readonly unknown[]).map((item) => copyOf(item, shape.of, field, hide));
  }
  if (shape.kind !== "object") return value;
  const copy: Record<string, unknown> = {};
  for (const [name, inner] of Object.entries(value as object)) {
    const known = Object.hasOwn(shape.fields, name) ? shape.fields[name] : undefined;
    if (known === undefined || inner === undefined) continue;
    if (known.kind === "anything" || known.kind === "base64") continue;
    const path = field === "" ? name : `${field}.${name}`;
    const rule = RULES[`${known.kind} ${name}`];
    copy[name] = rule ? rule(inner as never, path, hide) : copyOf(inner, known, path, hide);
  }
  return copy;
}
