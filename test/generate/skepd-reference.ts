import { environmentName } from "../../agent/config/config.ts";
import { OPTIONS, type OptionSchema } from "../../agent/config/config-schema.ts";
import { code, prose, table } from "./markdown.ts";

const HOUR_MS = 3_600_000;

/** Writes the manual's page of skepd's options. */
export function renderSkepdReference(): string {
  const rows = Object.values(OPTIONS).map((option) => [
    flagOf(option),
    meaningOf(option),
    defaultOf(option),
    code(environmentName(option)),
  ]);
  return `# skepd's options

<!-- \`npm run generate\` writes this page from agent/config/config-schema.ts. Do not edit it. -->

Each option can be a flag, an environment variable, or a key of [the configuration file](../guides/operations.md#configuring-skepd). The key is the
flag's long name, unless the table names another. A flag overrides the environment, and the environment overrides the file. In a
variable, commas separate the values of an option that can be repeated.

${table(["flag", "meaning", "default", "variable"], rows)}

\`skepd --help\` prints the options, and \`skepd --version\` the version.
`;
}

function flagOf({ name, short, kind, placeholder = "value" }: OptionSchema): string {
  const names = short === undefined ? `--${name}` : `-${short}, --${name}`;
  return code(kind === "boolean" ? names : `${names} <${placeholder}>`);
}

function meaningOf({ help, choices, kind, key, name, mostHours = 1 }: OptionSchema): string {
  const sentences = [`${prose(help)}.`];
  if (choices !== undefined) sentences.push(`One of ${choices.map(code).join(", ")}.`);
  if (kind === "duration") sentences.push(`At most ${mostHours}h.`);
  if (kind === "strings") sentences.push("Can be repeated.");
  if (key !== name) sentences.push(`Its key is ${code(key)}.`);
  return sentences.join(" ");
}

/** Returns the default as a user would write it. */
function defaultOf({ kind, default: value }: OptionSchema): string {
  if (kind === "size") return code(`${Number(value) / 2 ** 20}m`);
  if (kind === "duration") {
    const ms = Number(value);
    return code(ms % HOUR_MS === 0 ? `${ms / HOUR_MS}h` : `${ms / 1000}s`);
  }
  return String(value) === "" ? "" : code(String(value));
}
