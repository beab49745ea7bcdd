import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { checkLimits } from "./limits-driver.ts";

const WEB = "services:\n  web:\n    image: nginx\n";
const HUGE = `A=${"a".repeat(5 << 20)}\n`;

function lines(count: number, line: (at: number) => string): string {
  return Array.from({ length: count }, (_, at) => `${line(at)}\n`).join("");
}

/** Each of 12 anchors has the one before it nine times. */
function bomb(first: string, around: (aliases: string) => string): string {
  const next = (at: number): string => around(Array(9).fill(`*a${at}`).join(", "));
  return `x-0: &a0 ${first}\n${lines(12, (at) => `x-${at + 1}: &a${at + 1} ${next(at)}`)}`;
}

const ALIAS_BOMB = bomb("[x]", (aliases) => `[${aliases}]`);
const envBomb = (quote = ""): string =>
  `A0=x\n${lines(12, (at) => `A${at + 1}=${quote}${`\${A${at}}`.repeat(9)}${quote}`)}`;
const EXPANDED = "has more than 32,000,000 characters once its variables are expanded";
const services = (count: number, prefix = "app"): string =>
  `services:\n${lines(count, (at) => `  ${prefix}-${at}: {image: nginx}`)}`;

function check(text: string, others: Record<string, string> = {}): void {
  const folder = tempFolder();
  for (const [name, content] of Object.entries({ "compose.yaml": text, ...others })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  checkLimits([join(folder, "compose.yaml")], []);
}

test.each([
  ["a bomb of aliases", ALIAS_BOMB, "500,000 values once its aliases"],
  ["a bomb of merges", bomb("{k: v}", (aliases) => `{<<: [${aliases}]}`), "500,000 values"],
  ["a bomb in a second document", `${WEB}---\n${ALIAS_BOMB}`, "500,000 values"],
  [
    "a long text with many aliases",
    `x-a: &a ${"a".repeat(1e5)}\nx-b:\n${lines(400, () => "- *a")}`,
    "32,000,000 characters",
  ],
  ["deep brackets", `x-a: ${"[".repeat(5_000)}${"]".repeat(5_000)}`, "100 levels"],
  ["deep lists", `x-a:\n${"- ".repeat(5_000)}a`, "100 levels"],
  ["deep indentation", lines(500, (at) => `${" ".repeat(at)}a:`), "100 levels"],
  ["a chain of aliases", lines(200, (at) => `x-${at}: &a${at + 1} [*a${at}]`), "100 levels"],
  ["too many tokens", `x-a: [${"1,".repeat(200_000)}]`, "500,000 YAML tokens"],
  ["too many keys", lines(10_001, (at) => `x-${at}: 1`), "10,000 keys in one map"],
  ["too many services", services(2_001), "2,000 services"],
  ["too many bytes", `# ${HUGE}`, "compose.yaml: it is too large: expected at most 4 MiB"],
  ["all ports", `${WEB}    ports: ["1-65535:1-65535/udp"]`, "web publishes 65535 ports"],
])("refuses a file with %s, and names the limit", (_, text, message) => {
  expect(() => check(text)).toThrow(message);
});

test.each([
  ["an included file", "include: [db/a.yaml]", { "db/a.yaml": ALIAS_BOMB }, "db/a.yaml has more"],
  [
    "a file that one includes",
    "include: [{path: [db/a.yaml]}]",
    { "db/a.yaml": "include: [b.yaml]", "db/b.yaml": HUGE },
    "db/b.yaml: it is too large",
  ],
  [
    "an extended file",
    `${WEB}    extends: {file: a.yaml, service: a}`,
    { "a.yaml": ALIAS_BOMB },
    "a.yaml has more",
  ],
  ["the project's .env", WEB, { ".env": HUGE }, ".env: it is too large"],
  ["the variables of .env", WEB, { ".env": envBomb() }, `.env ${EXPANDED}`],
  [
    "the variables of a service's env file",
    `${WEB}    env_file: a.env`,
    { "a.env": envBomb('"') },
    `a.env ${EXPANDED}`,
  ],
  [
    "an included file's .env",
    "include: [db/a.yaml]",
    { "db/a.yaml": WEB, "db/.env": HUGE },
    "db/.env: it is too large",
  ],
  [
    "a service's env file",
    `${WEB}    env_file: [{path: a.env}]`,
    { "a.env": HUGE },
    "a.env: it is too large",
  ],
  [
    "a service's label file",
    `${WEB}    label_file: labels`,
    { labels: HUGE },
    "labels: it is too large",
  ],
  [
    "the services of two files",
    `include: [a.yaml]\n${services(1_500)}`,
    { "a.yaml": services(1_500, "job") },
    "with the project's other files, has more than 2,000 services",
  ],
])("holds %s to the limits too", (_, text, others, message) => {
  expect(() => check(text, others)).toThrow(message);
});

test("refuses files that include each other many times over", () => {
  const includes = (at: number): string => `include: [${Array(9).fill(`${at}.yaml`)}]`;
  const others = Array.from({ length: 12 }, (_, at) => [`${at}.yaml`, includes(at + 1)]);
  expect(() => check(includes(0), Object.fromEntries(others))).toThrow("1,000 files");
});

test("accepts 500 services that share 200 variables, and a range of 16,000 ports", () => {
  const shared = `x-env: &env\n${lines(200, (at) => `  NAME_${at}: a value`)}`;
  const apps = lines(500, (at) => `  app-${at}:\n    image: app\n    environment: {<<: *env}`);
  const turn = '  turn: {ports: ["49152-65535:49152-65535/udp"]}';
  expect(() => check(`${shared}services:\n${apps}${turn}`)).not.toThrow();
});

test.each([
  ["dollars in single quotes", envBomb("'")],
  ["doubled dollars", envBomb().replaceAll("$", () => "$$")],
  ["a path that grows", lines(500, (at) => `PATH=$PATH:/opt/${at}`)],
  ["a long value without its closing quote", `A="${"a\n".repeat(2e6)}`],
])("accepts an env file with %s", (_, text) => {
  expect(() => check(WEB, { ".env": text })).not.toThrow();
});

test.each([
  ["broken YAML", "services: [\n  web: }"],
  ["an alias without an anchor", "services: *none"],
  ["a list that contains itself", "include: &a [*a]\nservices: {web: {env_file: *a}}"],
  ["a merge of itself", "x-a: &a {<<: *a}"],
  ["a file that includes itself", "include: [compose.yaml]"],
  ["missing files", `include: [none.yaml, compose.yaml/below, "\\0"]\n${WEB}    env_file: none`],
  ["fields of wrong types", "include: 5\nservices: {web: {ports: {a: 1}, extends: [1]}, db: 7}"],
  ["no content", ""],
])("leaves it to Compose to name %s", (_, text) => {
  expect(() => check(text)).not.toThrow();
});
