/**
 * Turns the texts of a backup's secrets into what restic needs for one volume's repository.
 *
 * restic runs as root on a node, so only forms and variables pass that make it run no other program
 * than Skep's own `ssh` command. Each storage needs explicit keys, or restic would ask the cloud's
 * metadata address for the machine's.
 *
 * INVARIANT: a refusal quotes nothing of a secret.
 */

import { parseFolderName } from "../../domain/volumes/folders.ts";
import { ClusterError } from "../../util/errors.ts";
import { SECRET_LABELS, type SecretRole } from "./backup-secrets.ts";

export type SecretTexts = { readonly [Role in SecretRole]?: string };

export interface SshAccess {
  readonly user: string;
  readonly host: string;
  readonly port: string;
  readonly key: string;
  readonly knownHosts: string;
}

export interface RepositoryAccess {
  /** In restic's form. For SFTP it names no host, because `ssh` does. */
  readonly location: string;
  readonly password: string;
  readonly variables: Readonly<Record<string, string>>;
  readonly ssh?: SshAccess;
  /** The JSON key of a service account of Google Cloud. */
  readonly googleKey?: string;
  readonly ca?: string;
}

interface Storage {
  /** Matches what follows the scheme. */
  readonly form: RegExp;
  readonly example: string;
  readonly variables: readonly string[];
  /** One of these sets of variables must be complete. */
  readonly needs: readonly (readonly string[])[];
}

const S3_KEYS = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"];
const B2_KEYS = ["B2_ACCOUNT_ID", "B2_ACCOUNT_KEY"];
const AZURE_KEYS = ["AZURE_ACCOUNT_KEY", "AZURE_ACCOUNT_SAS"];
const BUCKET_AND_PATH = /^[\w.-]+:(\/\S*)?$/;

const STORAGES: Readonly<Record<string, Storage>> = {
  s3: {
    form: /^(https?:\/\/)?[^\s/@?#]+\/[^\s/?#][^\s?#]*$/,
    example: "s3:https://s3.example.com/BUCKET/PATH",
    variables: [...S3_KEYS, "AWS_SESSION_TOKEN", "AWS_DEFAULT_REGION"],
    needs: [S3_KEYS],
  },
  rest: {
    form: /^https?:\/\/[^\s/?#]+[^\s?#]*$/,
    example: "rest:https://backup.example.com/PATH",
    variables: ["RESTIC_REST_USERNAME", "RESTIC_REST_PASSWORD"],
    needs: [[]],
  },
  b2: { form: /^[\w.-]+:\S*$/, example: "b2:BUCKET:PATH", variables: B2_KEYS, needs: [B2_KEYS] },
  azure: {
    form: BUCKET_AND_PATH,
    example: "azure:CONTAINER:/PATH",
    variables: ["AZURE_ACCOUNT_NAME", ...AZURE_KEYS],
    needs: AZURE_KEYS.map((key) => ["AZURE_ACCOUNT_NAME", key]),
  },
  swift: {
    form: BUCKET_AND_PATH,
    example: "swift:CONTAINER:/PATH",
    variables: [
      ...["AUTH_URL", "REGION_NAME", "USERNAME", "USER_ID", "PASSWORD", "TENANT_ID", "TENANT_NAME"],
      ...["USER_DOMAIN_NAME", "USER_DOMAIN_ID", "PROJECT_NAME", "PROJECT_DOMAIN_NAME"],
      ...["PROJECT_DOMAIN_ID", "TRUST_ID", "STORAGE_URL", "AUTH_TOKEN"],
      ...["ID", "NAME", "SECRET"].map((part) => `APPLICATION_CREDENTIAL_${part}`),
    ].map((name) => `OS_${name}`),
    needs: [["OS_AUTH_URL"], ["OS_STORAGE_URL", "OS_AUTH_TOKEN"]],
  },
};

/** A REST server takes these for parts of a repository. No volume's name begins with `_`. */
const REST_WORDS = ["config", "data", "index", "keys", "locks", "snapshots"];
const ANY_STORAGE_VARIABLES = ["HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"];
/** The decoder puts this in the place of bytes that are no text. */
const NOT_UTF8 = "\uFFFD";
const SSH_NAME = String.raw`\w[\w.-]*`;
const SFTP_FORMS = [
  new RegExp(`^(?<user>${SSH_NAME})@(?<host>${SSH_NAME}):(?<path>.*)$`),
  new RegExp(
    String.raw`^//(?<user>${SSH_NAME})@(?:(?<host>${SSH_NAME})|\[(?<ipv6>[\da-fA-F:.]+)\])` +
      String.raw`(?::(?<port>\d{1,5}))?/(?<path>.*)$`,
  ),
];
/** The name of the server in the configuration that Skep gives to `ssh`. */
export const SSH_ALIAS = "repository";
/** Stands for a volume's name where the repository is the cluster's own. */
export const CLUSTER_REPOSITORY = "_cluster";

/** Its message names the label of a faulty secret. */
export class SecretRefusal extends ClusterError {
  readonly role: SecretRole;
  /** Words the refusal for a client that has another name for the secret. */
  readonly words: (secret: string) => string;

  constructor(role: SecretRole, beforeLabel: string, words: (secret: string) => string) {
    super("INVALID_ARGUMENT", words(`${beforeLabel} ${SECRET_LABELS[role].name}`));
    this.role = role;
    this.words = words;
  }
}

/** Throws a SecretRefusal. */
export function parseAccess(texts: SecretTexts, volume: string, team?: string): RepositoryAccess {
  const base = required(texts, "repository").trim();
  // restic reads a `--password-file` so, and the same file must open the repository without Skep.
  const password = required(texts, "password").trim();
  if (/\p{Cc}/u.test(base)) refuseSecret("repository", "expected one line");
  if (password.includes("\0") || password.includes(NOT_UTF8)) {
    refuseSecret("password", "expected text in UTF-8, like the output of `openssl rand -hex 32`");
  }
  const [, scheme = "local", rest = base] = /^([a-z0-9]+):(.*)$/.exec(base) ?? [];
  const name = repositoryName(volume, team);
  const prefix = scheme === "rest" && REST_WORDS.includes(name) ? "_" : "";
  const below = (place: string): string => `${place.replace(/\/*$/, "/")}${prefix}${name}`;
  const common = { password, variables: {}, ...(texts.ca !== undefined && { ca: texts.ca }) };
  if (scheme === "local" && rest.startsWith("/")) return { ...common, location: below(rest) };
  if (scheme === "sftp") {
    const { path, ssh } = parseSftp(rest, texts);
    return { ...common, location: `sftp:${SSH_ALIAS}:${below(path || ".")}`, ssh };
  }
  if (scheme === "gs") {
    if (!BUCKET_AND_PATH.test(rest)) refuseSecret("repository", "expected gs:BUCKET:/PATH");
    return { ...common, location: below(base), googleKey: parseGoogleKey(texts) };
  }
  const storage = Object.hasOwn(STORAGES, scheme) ? STORAGES[scheme] : undefined;
  if (storage === undefined) {
    const schemes = ["sftp", "gs", ...Object.keys(STORAGES)].sort().join(":, ");
    const why = scheme === "rclone" ? ". rclone: is refused, because it runs other programs" : "";
    refuseSecret("repository", `expected an absolute path, or one of ${schemes}:${why}`);
  }
  if (!storage.form.test(rest)) refuseSecret("repository", `expected ${storage.example}`);
  const variables = parseVariables(texts, storage);
  return { ...common, location: withRestLogin(below(base), variables), variables };
}

export const NEEDS_AZURE: string =
  "azure: needs a restic with that back end on each node. The package of Debian 13 and later lacks it: " +
  "install restic's own release as /usr/local/bin/restic";

export function storageWarnings({ location }: RepositoryAccess): readonly string[] {
  return location.startsWith("azure:") ? [NEEDS_AZURE] : [];
}

/** restic before 0.16.1 reads a REST server's login only from the URL. A login there comes first. */
function withRestLogin(location: string, variables: Readonly<Record<string, string>>): string {
  const { RESTIC_REST_USERNAME: user = "", RESTIC_REST_PASSWORD: password = "" } = variables;
  if (user === "" && password === "") return location;
  const login = [user, password].map(encodeURIComponent).join(":");
  return location.replace(/^rest:https?:\/\/(?![^/]*@)/, (start) => `${start}${login}@`);
}

/** The last part of a repository's path. A folder's name has a hash, because it loses its slashes. */
export function repositoryName(volume: string, team?: string): string {
  // A team gets no folder, because a REST server allows few levels.
  if (team !== undefined) return `_${team}.${repositoryName(volume)}`;
  if (volume === CLUSTER_REPOSITORY || /^[a-zA-Z0-9][\w.-]*$/.test(volume)) return volume;
  const folder = parseFolderName(volume);
  const words = (folder ? `${folder.service}${folder.path}` : volume).match(/\w+/g) ?? [];
  return [words.join("-").slice(0, 100), hashOf(volume)].join("-");
}

/** Leaves out the login, which may change while the place stays. */
export function placeHash(repository: string): string {
  return hashOf(
    repository
      .trim()
      .replace(/\/\/[^/]*@/, "//")
      .replace(/\/+$/, ""),
  );
}

/** The series of a volume that binds this node's folder. A home's series is a longer, random id. */
export function boundSeries(nodeId: string): string {
  return `at${hashOf(nodeId)}`;
}

export function isBoundSeries(series: string): boolean {
  return /^at[0-9a-f]{8}$/.test(series);
}

export function hashOf(text: string): string {
  let hash = 0x811c9dc5;
  for (const letter of text) hash = Math.imul(hash ^ (letter.codePointAt(0) ?? 0), 0x01000193);
  return (hash >>> 0).toString(16).padStart(8, "0");
}

function refuseSecret(role: SecretRole, problem: string): never {
  throw new SecretRefusal(role, "the secret of", (secret) => `${secret}: ${problem}`);
}

function required(texts: SecretTexts, role: SecretRole): string {
  const text = texts[role];
  if (text === undefined)
    throw new SecretRefusal(role, "a secret for", (secret) => `expected ${secret} too`);
  if (text.trim() === "") refuseSecret(role, "expected more than white space");
  return text;
}

function parseSftp(rest: string, texts: SecretTexts): { path: string; ssh: SshAccess } {
  const parts = SFTP_FORMS.map((form) => form.exec(rest)?.groups).find(Boolean);
  if (parts === undefined) {
    refuseSecret("repository", "expected sftp:USER@HOST:/PATH or sftp://USER@HOST:PORT//PATH");
  }
  const { user = "", host, ipv6 = "", port = "22", path = "" } = parts;
  // ssh can't read a key without its last line break.
  const key = `${required(texts, "sshKey").trim()}\n`;
  if (!/^-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(key)) {
    refuseSecret("sshKey", "expected a private key");
  }
  const knownHosts = required(texts, "knownHosts");
  return { path, ssh: { user, host: host ?? ipv6, port, key, knownHosts } };
}

/** Other types of Google's credentials name files, addresses or programs to get a token from. */
function parseGoogleKey(texts: SecretTexts): string {
  const expected = "expected the JSON key of a service account";
  const text = required(texts, "credentials");
  let key: Readonly<Record<string, unknown>> | null;
  try {
    key = JSON.parse(text);
  } catch {
    return refuseSecret("credentials", expected);
  }
  if (key?.["type"] !== "service_account") refuseSecret("credentials", expected);
  const fields = ["type", "project_id", "private_key_id", "private_key", "client_email"];
  return JSON.stringify(key, fields);
}

/** Reads lines of `NAME=VALUE`, as in an env file or a shell script. */
function parseVariables(texts: SecretTexts, storage: Storage): Record<string, string> {
  const allowed = [...storage.variables, ...ANY_STORAGE_VARIABLES];
  const variables: Record<string, string> = {};
  for (const [index, line] of (texts.credentials ?? "").split(/\r\n?|\n/).entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, name = "", value = ""] = /^(?:export\s+)?(\w+)\s*=\s*(.*)$/.exec(line.trim()) ?? [];
    if (!allowed.includes(name) || value.includes("\0")) {
      const expected = `expected NAME=VALUE with one of ${allowed.join(", ")}`;
      refuseSecret("credentials", `line ${index + 1}: ${expected}`);
    }
    const quoted = /^(["'])(.*?)\1(\s+#.*)?$/.exec(value)?.[2];
    variables[name] = quoted ?? value.replace(/\s+#.*/, "");
  }
  if (storage.needs.some((names) => names.every((name) => variables[name]))) return variables;
  const needs = storage.needs.map((names) => names.join(" and ")).join(", or ");
  if (texts.credentials !== undefined) refuseSecret("credentials", `expected ${needs}`);
  const words = (secret: string): string => `expected ${secret} too, with ${needs}`;
  throw new SecretRefusal("credentials", "a secret for", words);
}

/** Replaces each part of the secrets that a program's message may quote. */
export function withoutSecrets(text: string, access: RepositoryAccess): string {
  const { location, password, variables, ssh } = access;
  const place = location.replace(/^[a-z0-9]+:(repository:)?/, "");
  const [, login = "", host = "", path = place] =
    /^(?:https?:\/\/(?:([^/]*)@)?)?([^/]*)(.*)$/.exec(place) ?? [];
  const folders = path.split("/").slice(0, -1);
  const ofPlace = [location, place, host, host.replace(/:\d*$/, ""), ssh?.host, ssh?.user];
  const replacements = new Map<string, string>();
  for (const part of [...ofPlace, folders.join("/"), ...folders]) {
    if (part) replacements.set(part, "REPOSITORY");
  }
  for (const part of [password, ...login.split(":"), ...Object.values(variables)]) {
    if (part) for (const form of [part, encodeURIComponent(part)]) replacements.set(form, "SECRET");
  }
  // A short part counts only as a whole word, or it would garble the message.
  const patterns = [...replacements.keys()]
    .sort((a, b) => b.length - a.length)
    .map((part) => {
      const pattern = RegExp.escape(part);
      return part.length < 8 ? `(?<![a-zA-Z0-9])${pattern}(?![a-zA-Z0-9])` : pattern;
    });
  return text.replace(new RegExp(patterns.join("|"), "g"), (part) => replacements.get(part) ?? "");
}
