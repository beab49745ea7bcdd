/**
 * Refuses a project whose files pass a limit, before Compose reads them. It follows `include`,
 * `extends` and env files. A path with a variable, a URL or a pipe is left to the bounds on Compose
 * itself (../docker-driver.ts).
 */

import { accessSync, constants, statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { FileTooLarge, MAX_INPUT_BYTES, readInputFile } from "../../../shared/node/input-file.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { checkPortCount } from "../port-count.ts";
import { measureEnvFile } from "./env-limits.ts";
import {
  type Extent,
  type Measured,
  measureYaml,
  PastLimit,
  sumOf,
  tooManyTokens,
  YAML_LIMITS,
} from "./yaml-limits.ts";

/** A file counts each time that it is included. */
export const MAX_FILES = 1_000;
/** A stack has at most 500. The others may be under profiles, or be there to be extended. */
export const MAX_SERVICES = 2_000;
const STDIN = "-";

type Fields = Readonly<Record<string, unknown>>;

/** @param input the text of the file `-` */
export function checkLimits(
  files: readonly string[],
  envFiles: readonly string[],
  input = "",
): void {
  const folder = resolve(dirname(files.find((path) => path !== STDIN) ?? STDIN));
  const usual = envFiles.length > 0 ? envFiles : [".env", join(folder, ".env")];
  const project = new ProjectFiles(input);
  for (const path of usual) project.addEnvFile(resolve(path));
  for (const path of files) project.add(path === STDIN ? path : resolve(path), folder, []);
}

class ProjectFiles {
  readonly #input: string;
  readonly #measured = new Map<string, Measured>();
  readonly #extents: Extent[] = [];
  readonly #services = new Set<string>();
  readonly #envFiles = new Set<string>();
  readonly #variableLengths = new Map<string, number>();
  #tokens = 0;

  constructor(input: string) {
    this.#input = input;
  }

  /**
   * @param folder the file's relative paths begin here
   * @param outer the files that include this one. Compose names a circle of them.
   */
  add(path: string, folder: string, outer: readonly string[]): void {
    if (outer.includes(path) || (path !== STDIN && !checkSize(path))) return;
    const measured = naming(path, "", () => this.#measured.get(path) ?? this.#measure(path));
    const files = measured.contents.map(fieldsOf);
    const services = files.flatMap((file) => Object.entries(fieldsOf(file["services"])));
    for (const [name] of services) this.#services.add(name);
    this.#extents.push(measured);
    naming(path, this.#extents.length > 1 ? ", with the project's other files," : "", () =>
      this.#checkTotals(),
    );
    for (const [name, service] of services) this.#addService(name, fieldsOf(service), folder);
    for (const entry of files.flatMap((file) => listOf(file["include"]))) {
      const { path: named = entry, project_directory, env_file } = fieldsOf(entry);
      const paths = pathsOf(named, folder);
      const [own = dirname(paths[0] ?? folder)] = pathsOf(project_directory, folder);
      for (const one of pathsOf(env_file ?? join(own, ".env"), folder)) this.addEnvFile(one);
      for (const one of paths) this.add(one, own, [...outer, path]);
    }
  }

  addEnvFile(path: string): void {
    if (this.#envFiles.has(path) || !checkSize(path)) return;
    this.#envFiles.add(path);
    naming(path, "", () => measureEnvFile(readInputFile(path).toString(), this.#variableLengths));
  }

  #measure(path: string): Measured {
    const measured = measureYaml(path === STDIN ? this.#input : readInputFile(path).toString());
    this.#measured.set(path, measured);
    this.#tokens += measured.tokens;
    return measured;
  }

  #checkTotals(): void {
    if (this.#tokens > YAML_LIMITS.tokens) throw tooManyTokens();
    if (this.#extents.length > MAX_FILES) throw new PastLimit(MAX_FILES, "files and includes");
    if (this.#services.size > MAX_SERVICES) throw new PastLimit(MAX_SERVICES, "services");
    sumOf(this.#extents);
  }

  #addService(name: string, service: Fields, folder: string): void {
    const named = [...listOf(service["env_file"]), ...listOf(service["label_file"])];
    const envFiles = named.map((one) => fieldsOf(one)["path"] ?? one);
    for (const path of pathsOf(envFiles, folder)) this.addEnvFile(path);
    // Compose takes seconds to list the ports of a large range.
    checkPortCount(
      name,
      listOf(service["ports"]).reduce((sum: number, one) => sum + portsIn(one), 0),
    );
    for (const path of pathsOf(fieldsOf(service["extends"])["file"], folder)) {
      if (!this.#measured.has(path)) this.add(path, dirname(path), []);
    }
  }
}

/** Gives a passed limit the name of its file. */
function naming<Result>(path: string, company: string, check: () => Result): Result {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof PastLimit)) throw error;
    const fault = `${shownPath(path)}${company} ${error.message}, which is the limit for a project`;
    throw new CliError(EXIT.failed, `${fault}. Simplify the file, or split the project`);
  }
}

/** Returns false unless the path is a plain file that this user may read. Compose names such faults. */
function checkSize(path: string): boolean {
  let size: number;
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (!stats?.isFile()) return false;
    accessSync(path, constants.R_OK);
    size = stats.size;
  } catch {
    return false;
  }
  if (size <= MAX_INPUT_BYTES) return true;
  throw new CliError(EXIT.failed, new FileTooLarge(shownPath(path)).message);
}

export function shownPath(path: string): string {
  if (path === STDIN) return "standard input";
  const near = relative(process.cwd(), path);
  return near.startsWith("..") ? path : near;
}

/** Counts the container's ports of an entry like `8000-8010:9000-9010/udp`. */
function portsIn(entry: unknown): number {
  const text = typeof entry === "string" ? entry : "";
  const [, first = 0, last = 0] = /(?:^|:)(\d{1,5})-(\d{1,5})(?:\/\w+)?$/.exec(text) ?? [];
  return Number(last) - Number(first) + 1;
}

function fieldsOf(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : value === undefined ? [] : [value];
}

function pathsOf(value: unknown, folder: string): readonly string[] {
  return listOf(value).flatMap((path) => (typeof path === "string" ? resolve(folder, path) : []));
}
