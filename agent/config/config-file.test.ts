/** Tests the configuration as people save and spell it. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { createServerCertificate } from "../../shared/node/pki.ts";
import { addressPools, type ConfigSources, parseConfig } from "./config.ts";
import { checkOnMachine, readConfigFile } from "./config-driver.ts";
import { parseConfigJson } from "./config-json.ts";
import type { SkepdConfig } from "./config-schema.ts";

type Given = Partial<ConfigSources> | string | Buffer;

function parse(given: Given): ReturnType<typeof parseConfig> {
  const isFile = typeof given === "string" || Buffer.isBuffer(given);
  const sources = isFile ? { readFile: () => Buffer.from(given) } : given;
  return parseConfig({ argv: [], env: {}, readFile: () => undefined, version: "1", ...sources });
}

function configOf(given: Given): SkepdConfig {
  const result = parse(given);
  if (result.kind !== "config") throw new Error(JSON.stringify(result));
  return result.config;
}

const SAMPLE = '{\n  "labels": ["city=Zürich", "url=http://a/#b"]\n}\n';
const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");

test.each<[string, string | Buffer]>([
  ["a byte order mark", `\uFEFF${SAMPLE}`],
  ["UTF-16", utf16(`\uFEFF${SAMPLE}`)],
  ["Latin-1 in a comment", Buffer.concat([Buffer.from("// é\n", "latin1"), Buffer.from(SAMPLE)])],
  ["big-endian UTF-16", utf16(`\uFEFF${SAMPLE}`).swap16()],
  ["Windows' line ends", SAMPLE.replaceAll("\n", "\r\n")],
  ["no-break spaces", SAMPLE.replaceAll(" ", "\u00A0")],
  ["comments", `// a\n# b\n${SAMPLE.replace("[", "/* c */[")}// d`],
  ["trailing commas", SAMPLE.replace("]", ",],")],
])("reads a file with %s", (_name, saved) => {
  const config = { labels: ["city=Zürich", "url=http://a/#b"] };
  expect(parse(saved)).toMatchObject({ config, warnings: [] });
});

test.each(["", " \r\n\t", "\uFEFF", "// nothing\n", '{"data-root":null}'])(
  "the file %j sets nothing",
  (saved) => expect(configOf(saved)).toEqual(configOf({})),
);

test.each<[Given, Partial<SkepdConfig>]>([
  [
    '{"raft-port":7950,"group":998,"history-size":0}',
    { raftPort: "7950", group: "998", historySize: 0 },
  ],
  ['{"debug":"True","tls":0}', { debug: true, tls: false }],
  ['{"log-level":" WARNING "}', { logLevel: "warn" }],
  [
    '{"history-size":"64 MiB","usage-interval":"1m 30s"}',
    { historySize: 2 ** 26, usageInterval: 90_000 },
  ],
  ['{"hosts":"unix:///a","labels":"a=1"}', { hosts: ["unix:///a"], labels: ["a=1"] }],
  ['{"labels":{"a":"x","b":2,"c":true}}', { labels: ["a=x", "b=2", "c=true"] }],
  [
    '{"hosts":["tcp://0.0.0.0","tcp://:1/","10.0.0.1:2","tcp://[::1]","tcp://0.0.0.0:2375"]}',
    { hosts: ["tcp://0.0.0.0:2375", "tcp://127.0.0.1:1", "tcp://10.0.0.1:2", "tcp://[::1]:2375"] },
  ],
  ['{"hosts":"tcp://a","tls":true,"tlscert":"c","tlskey":"k"}', { hosts: ["tcp://a:2376"] }],
  [{ argv: ["--debug=false"], env: { SKEPD_DEBUG: "1" } }, { debug: false }],
  [
    { argv: ["--redis", "rediss://u:p%2F@[::1]:6380/2"] },
    { redis: "rediss://u:p%2F@[::1]:6380/2" },
  ],
])("reads %j", (given, expected) => expect(configOf(given)).toMatchObject(expected));

test.each<Given>([
  '{"default-address-pools":[{"base":"10.20.0.0/16","size":25},{"Size":"25","Base":"10.30.0.0/16"}]}',
  '{"default-address-pools":["base=10.20.0.0/16,size=25","size=25, base=10.30.0.0/16"]}',
  { env: { SKEPD_DEFAULT_ADDRESS_POOL: "base=10.20.0.0/16,size=25,base=10.30.0.0/16,size=25" } },
])("reads the pools of %j", (given) => {
  const defaultAddrPool = ["10.20.0.0/16", "10.30.0.0/16"];
  expect(addressPools(configOf(given))).toEqual({ defaultAddrPool, subnetSize: 25 });
});

test.each<[Given, string]>([
  ['{"debug":false,"debug":true}', '"debug" is there more than once'],
  [{ env: { SKEPD_HOSTS: "unix:///a", SKEPD_PID: "1" } }, "did you mean SKEPD_HOST?"],
  ['{"hostname":"my server"}', 'shows "my server" as "my?server"'],
])("starts with one warning of %j", (given, warning) => {
  expect(parse(given)).toMatchObject({ warnings: [expect.stringContaining(warning)] });
});

test.each<[Given, RegExp]>([
  [
    '{"metrics-addr":"127.0.0.1:99999"}',
    /json: metrics-addr: .*"127.0.0.1:99999": expected IP:PORT/,
  ],
  ['{"ui-addr":8443}', /ui-addr: invalid value 8443: expected IP:PORT/],
  ['{"metrics-addr":"10.0.0.256:80"}', /metrics-addr: .*10.0.0.256/],
  ['{"hosts":["fd://"]}', /hosts: .*"fd:\/\/": expected unix:/],
  ['{"hosts":["2375"]}', /hosts: .*"2375": expected unix:/],
  ['{"raft-port":79.5}', /raft-port: invalid value 79.5: expected a port/],
  ['{"usage-interval":5}', /usage-interval: invalid value 5: .*with its unit/],
  ['{"data-root":""}', /data-root: invalid value "": expected a directory/],
  ['{"hostname":"a\\nb"}', /hostname: .*"a\\nb"/],
  ['{"default-address-pools":[{"base":"10.0.0.0/8"}]}', /pools: .*"base=10.0.0.0\/8".*size=BITS/],
  [
    '{"default-address-pools":[{"base":"10.0.0.0/8","size":24},{"base":"11.0.0.0/8","size":20}]}',
    /pools: .*size=20": expected size 24/,
  ],
  ['{"dataRoot":"/a"}', /"dataRoot": did you mean "data-root"\?/],
  ['{"label":["a=1"]}', /"label": did you mean "labels"\?/],
  ['{"log-driver":"local"}', /"log-driver".*engine's options belong in its own file/],
  ['{\r\n "debug": true\r\n "tls": true\r\n}', /line 3, column 2: expected ",", found '"tls"'/],
  ["{\n  “debug”: true }", /line 2, column 3: expected a key, with text in straight double quotes/],
  ['{"debug": True}', /line 1, column 11: expected a value/],
  ['{"data-root": "C:\\skep"}', /line 1, column 15: .*backslash/],
  [Buffer.from(SAMPLE, "latin1"), /line 2: expected text in UTF-8/],
  [utf16(SAMPLE), /line 1: .*UTF-16 with a byte order mark/],
  ['{"debug": true /* on', /column 16: expected a comment that ends/],
  ['{"__proto__": {"debug": true}}', /unknown option "__proto__"/],
  ['{"debug": true}}', /column 16: expected the end of the file/],
  [{ env: { SKEPD_ENGINE: "tcp://a:70000" } }, /^SKEPD_ENGINE: .*"tcp:\/\/a:70000"/],
  [{ argv: ["-H", "tcp://0.0.0.0:65536"] }, /^--host: .*65536.*up to 65535/],
  [{ argv: ["--tls=maybe"] }, /^--tls: .*"maybe": expected true or false/],
  [{ argv: ["--swarm-default-advertise-addr", "10.0.0.1:2377"] }, /advertise-addr.*without a port/],
  [
    { argv: ["--redis", "redis://:se/cret@a:1"] },
    /^--redis: invalid value "redis:\/\/…@a:1": .*percent/,
  ],
  [{ argv: ["--config-file", tmpdir()], readFile: readConfigFile }, /^config-file: .*EISDIR/],
])("refuses %j", (given, message) => {
  expect(parse(given)).toEqual({ kind: "refused", message: expect.stringMatching(message) });
});

test("reads all JSON as JSON.parse does", async () => {
  await fc.assert(
    fc.property(fc.json({ maxDepth: 5, stringUnit: "binary" }), (text) => {
      expect(parseConfigJson(text)).toEqual({
        kind: "value",
        value: JSON.parse(text),
        repeated: [],
      });
    }),
  );
});

describe("what options name on this machine", async () => {
  const folder = mkdtempSync(join(tmpdir(), "skep-config-"));
  afterAll(() => rmSync(folder, { recursive: true }));
  const written = (name: string, content: string | Buffer): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const { certPem, keyPem } = await createServerCertificate(["a"], Date.now());
  const other = await createServerCertificate(["b"], Date.now());
  const [cert, key] = [written("cert", certPem), written("key", keyPem)];
  const tls = ["-H", "tcp://127.0.0.1:1", "--tlsverify", "--tlscacert", cert, "--tlscert", cert];
  const check = (...flags: readonly string[]): string | undefined =>
    checkOnMachine(configOf({ argv: ["--data-root", folder, "--exec-root", folder, ...flags] }));

  test("a key may be indented UTF-16 with Windows' line ends", () => {
    const saved = utf16(`\uFEFF${readFileSync(key, "utf8").replaceAll("\n", "\r\n  ")}`);
    expect(check(...tls, "--tlskey", written("saved", saved))).toBeUndefined();
  });

  test.each<[readonly string[], RegExp]>([
    [[...tls, "--tlskey", join(folder, "none")], /^tlskey: .*none.*ENOENT/],
    [[...tls, "--tlskey", written("other", other.keyPem)], /^tlskey: .*another certificate's key/],
    [[...tls, "--tlskey", key, "--tlscacert", key], /^tlscacert: .*expected a certificate/],
    [["--ui-addr", ":1", "--ui-tls-cert", key, "--ui-tls-key", cert], /^ui-tls-cert: /],
    [["--data-root", cert], /^data-root: .*expected a directory/],
    [["--group", "no-such-group"], /^group: invalid value "no-such-group"/],
  ])("refusal %#", (flags, message) => expect(check(...flags)).toMatch(message));
});
