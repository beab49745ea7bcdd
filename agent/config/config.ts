/** Merges skepd's configuration. Precedence: flag, environment, file, default. */
import { Command, CommanderError, Option } from "commander";
import { messageOf } from "../../shared/util/errors.ts";
import { parseHostname } from "../../shared/util/plain-text.ts";
import { decodeSavedText } from "../../shared/util/saved-text.ts";
import { lettersOf, nearestTo } from "../../shared/util/spelling.ts";
import { parseConfigJson } from "./config-json.ts";
import {
  OPTIONS,
  type OptionKey,
  type OptionSchema,
  type OptionValue,
  type SkepdConfig,
} from "./config-schema.ts";
import {
  type AddressPools,
  ConfigRefusal,
  parsePools,
  parseValue,
  refusal,
} from "./config-values.ts";

export type ConfigResult =
  | { readonly kind: "config"; readonly config: SkepdConfig; readonly warnings: readonly string[] }
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "refused"; readonly message: string };

export interface ConfigSources {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Returns undefined if there is no such file. */
  readonly readFile: (path: string) => Uint8Array | string | undefined;
  readonly version: string;
}

type Partials = { [K in OptionKey]?: OptionValue };
const KEYS = Object.keys(OPTIONS) as OptionKey[];

interface Source {
  readonly values: Partials;
  /** Warns of settings that skepd can start with, but that the operator may not have meant. */
  readonly warnings: readonly string[];
}

const PREFIX = "SKEPD_";
/** An address without a port gets dockerd's default port. */
const API_PORTS = { plain: 2375, tls: 2376 };

export function environmentName(option: OptionSchema): string {
  return `${PREFIX}${option.name.toUpperCase().replaceAll("-", "_")}`;
}

export function parseConfig(sources: ConfigSources): ConfigResult {
  try {
    const flags = parseFlags(sources);
    if ("text" in flags) return { kind: "text", text: flags.text };
    const env = parseEnvironment(sources.env);
    const path = flags.values.configFile ?? env.values.configFile;
    const file = parseFile(String(path ?? OPTIONS.configFile.default), path !== undefined, sources);
    const merged: Record<string, OptionValue> = {};
    for (const key of KEYS) {
      merged[key] =
        flags.values[key] ?? env.values[key] ?? file.values[key] ?? OPTIONS[key].default;
    }
    const config = merged as unknown as SkepdConfig;
    checkTogether(config);
    const warnings = [...env.warnings, ...file.warnings, ...warnOfHostname(config)];
    return { kind: "config", config: { ...config, hosts: hostsOf(config) }, warnings };
  } catch (error) {
    if (error instanceof ConfigRefusal) return { kind: "refused", message: error.message };
    throw error;
  }
}

function parseFlags(sources: ConfigSources): { values: Partials } | { text: string } {
  const command = commandFor(sources.version);
  const { argv, values } = takeToggles(sources.argv);
  let text = "";
  command.exitOverride().configureOutput({
    writeOut: (chunk) => {
      text += chunk;
    },
    writeErr: () => {},
  });
  try {
    command.parse(argv, { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return { text };
    throw new ConfigRefusal(`${error.message.replace(/^error: /, "")}\nSee 'skepd --help'.`);
  }
  const extra = command.args[0];
  if (extra !== undefined) {
    throw new ConfigRefusal(`skepd takes no arguments, got "${extra}"\nSee 'skepd --help'.`);
  }
  const given = command.opts<Record<string, unknown>>();
  for (const key of KEYS) {
    const value = given[optionFor(OPTIONS[key]).attributeName()];
    if (value !== undefined)
      values[key] = parseValue(OPTIONS[key], value, `--${OPTIONS[key].name}`);
  }
  return { values };
}

/** Reads `--debug=false`, which dockerd takes and commander does not. */
function takeToggles(words: readonly string[]): { argv: readonly string[]; values: Partials } {
  const values: Partials = {};
  const argv = words.filter((word) => {
    const [, name, value] = /^--([^=]+)=(.*)$/.exec(word) ?? [];
    const key = KEYS.find((one) => OPTIONS[one].kind === "boolean" && OPTIONS[one].name === name);
    if (key !== undefined) values[key] = parseValue(OPTIONS[key], value, `--${name}`);
    return key === undefined;
  });
  return { argv, values };
}

function commandFor(version: string): Command {
  const command = new Command("skepd")
    .description("The node agent of Skep: runs this machine's tasks and serves the Docker API.")
    .usage("[OPTIONS]")
    .version(`skepd ${version}`, "-v, --version", "Print the version and exit")
    .helpOption("-h, --help", "Print this help and exit")
    .allowExcessArguments(true)
    .addHelpText(
      "after",
      "\nEach option can also be given as an environment variable (SKEPD_DATA_ROOT=/data) or in" +
        "\nthe configuration file. Flags override the environment, which overrides the file.",
    );
  for (const key of KEYS) command.addOption(optionFor(OPTIONS[key]));
  return command;
}

function optionFor(schema: OptionSchema): Option {
  const names = `${schema.short === undefined ? "" : `-${schema.short}, `}--${schema.name}`;
  const value = schema.kind === "boolean" ? "" : ` <${schema.placeholder ?? "value"}>`;
  const choices = schema.choices === undefined ? "" : ` (${schema.choices.join("|")})`;
  const repeats = schema.kind === "strings" ? ", can be repeated" : "";
  const option = new Option(
    `${names}${value}`,
    `${schema.help}${choices}${repeats}${shown(schema)}`,
  );
  if (schema.kind === "strings") {
    option.argParser((text: string, before: string[] | undefined) => [...(before ?? []), text]);
  }
  return option;
}

function shown(schema: OptionSchema): string {
  if (schema.kind === "duration") return ` (default ${Number(schema.default) / 1000}s)`;
  if (schema.kind === "size") return ` (default ${Number(schema.default) / 2 ** 20}m)`;
  const text = String(schema.default);
  return schema.kind === "boolean" || text === "" ? "" : ` (default "${text}")`;
}

/** Returns the option whose name is closest to a misspelled key or variable, if one is close. */
function optionMeantBy(name: string): OptionSchema | undefined {
  const spellings = Object.values(OPTIONS).flatMap((option) =>
    [option.key, option.name].map((one) => ({ option, name: lettersOf(one) })),
  );
  return nearestTo(lettersOf(name), spellings)?.option;
}

function parseEnvironment(env: ConfigSources["env"]): Source {
  const values: Partials = {};
  for (const key of KEYS) {
    const schema = OPTIONS[key];
    const text = env[environmentName(schema)];
    if (text === undefined || text === "") continue;
    const value = schema.kind === "strings" ? splitList(schema, text) : text;
    values[key] = parseValue(schema, value, environmentName(schema));
  }
  const warnings = Object.keys(env).flatMap((name) => {
    const meant = name.startsWith(PREFIX) ? optionMeantBy(name.slice(PREFIX.length)) : undefined;
    if (meant === undefined || environmentName(meant) === name) return [];
    return `${name} is no option and has no effect: did you mean ${environmentName(meant)}?`;
  });
  return { values, warnings };
}

/** Splits a variable's value at commas, but keeps the comma inside each `base=…,size=…`. */
function splitList({ form }: OptionSchema, text: string): readonly string[] {
  const parts = form === "pool" ? (text.match(/[^,]+(,[^,]+)?/g) ?? [text]) : text.split(",");
  return parts.map((part) => part.trim());
}

function parseFile(path: string, named: boolean, sources: ConfigSources): Source {
  const saved = readFile(path, sources);
  if (saved === undefined && named) throw new ConfigRefusal(`config-file: no such file "${path}"`);
  const text = saved instanceof Uint8Array ? decodeSavedText(saved) : (saved ?? "");
  const parsed = parseConfigJson(text);
  if (parsed.kind === "error") throw new ConfigRefusal(`${path}: not JSON: ${parsed.message}`);
  const { value: document = {}, repeated } = parsed;
  if (typeof document !== "object" || document === null || Array.isArray(document)) {
    throw new ConfigRefusal(`${path}: expected a JSON object of options`);
  }
  const values: Partials = {};
  for (const [name, value] of Object.entries(document)) {
    const key = KEYS.find((one) => OPTIONS[one].key === name);
    if (key === undefined) throw unknownKey(path, name);
    if (value !== null) values[key] = parseValue(OPTIONS[key], value, `${path}: ${name}`);
  }
  const warnings = repeated.map(
    (name) => `${path}: "${name}" is there more than once: the last value counts`,
  );
  return { values, warnings };
}

function readFile(path: string, sources: ConfigSources): Uint8Array | string | undefined {
  try {
    return sources.readFile(path);
  } catch (error) {
    throw refusal("config-file", path, `a file that skepd can read (${messageOf(error)})`);
  }
}

function unknownKey(path: string, name: string): ConfigRefusal {
  const unknown = `${path}: unknown option ${JSON.stringify(name)}`;
  const meant = optionMeantBy(name);
  if (meant !== undefined) return new ConfigRefusal(`${unknown}: did you mean "${meant.key}"?`);
  const known = KEYS.map((key) => OPTIONS[key].key).join(", ");
  return new ConfigRefusal(
    `${unknown}; known: ${known}. The engine's options belong in its own file.`,
  );
}

export function addressPools(config: Pick<SkepdConfig, "defaultAddressPools">): AddressPools {
  return parsePools(config.defaultAddressPools, OPTIONS.defaultAddressPools.name);
}

function hostsOf({ hosts, tls, tlsVerify }: SkepdConfig): readonly string[] {
  const port = tls || tlsVerify ? API_PORTS.tls : API_PORTS.plain;
  return [...new Set(hosts.map((host) => (/^unix:|:\d+$/.test(host) ? host : `${host}:${port}`)))];
}

function warnOfHostname({ hostname }: SkepdConfig): readonly string[] {
  const shown = parseHostname(hostname);
  if (shown === hostname) return [];
  return [`hostname: the cluster shows ${JSON.stringify(hostname)} as "${shown}"`];
}

function checkTogether(config: SkepdConfig): void {
  if ((config.uiTlsCert === "") !== (config.uiTlsKey === "")) {
    throw new ConfigRefusal("ui-tls-cert: ui-tls-cert and ui-tls-key must be given together");
  }
  if (config.tls || config.tlsVerify) {
    if (config.tlsCert === "" || config.tlsKey === "") {
      throw new ConfigRefusal("tls: tlscert and tlskey must be given with --tls");
    }
    if (config.tlsVerify && config.tlsCaCert === "") {
      throw new ConfigRefusal("tlsverify: tlscacert must be given");
    }
  }
}
