/** Runs `skep up` and `skep diff` against a real gateway, and reads what they say of findings. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import { programFor } from "../../../cli/program/program.ts";
import { PlanThreads } from "../../../manager/features/plan/plans-driver.ts";
import { shopForTest } from "../../../manager/features/stacks/testing.ts";
import { createGateway } from "../../../manager/gateway/gateway-server.ts";
import { asSkepdByDefault } from "../../../manager/gateway/testing/default-caller.ts";
import { NODE_ID } from "../../../manager/gateway/testing/gateway.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { fakeCompose } from "../../lib/fake-compose.ts";
import { person } from "../../lib/person.ts";

const IMAGE = "app:1@sha256:".padEnd(77, "1");
const SOCKET = "/var/run/docker.sock";
const READS_SOCKET = {
  volumes: [{ type: "bind", source: SOCKET, target: SOCKET, read_only: true }],
};
const LOSES_PASSWORD = { env_file: [{ path: "gone.env", required: false }] };
/** What skepd answers without its manager. */
const OF_SKEPD = {
  "/info": { Swarm: { NodeID: NODE_ID } },
  "/volumes": { Volumes: [] },
  "/skep/v1/path": { Kind: "other" },
};

async function shopWithCli() {
  const shop = await shopForTest(FEATURES);
  const plans = new PlanThreads({
    ...shop.ports,
    clock: { now: shop.ports.now, after: () => ({ cancel() {} }) },
    nodeId: NODE_ID,
    rng: seededRng(1),
  });
  const gateway = asSkepdByDefault(createGateway({ ...shop.ports, plans }));
  const server = createServer((request, response) => {
    const own = OF_SKEPD[request.url.split("?")[0]];
    if (own === undefined) return gateway(request, response);
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(own));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const api = new ApiClient(targetFrom(`tcp://127.0.0.1:${server.address().port}`));
  /** Runs the line on a file with these services. */
  const skep = async (line: string, given: object, more = {}) => {
    const services = Object.entries(given).map(([key, one]) => [key, { image: IMAGE, ...one }]);
    const volumes = { data: { name: "shop_data" } };
    const written = { name: "shop", services: Object.fromEntries(services), volumes };
    // Compose prints no trace of a missing env_file.
    const printed = JSON.stringify(written, (key, value) =>
      key === "env_file" ? undefined : value,
    );
    const file = join(fakeCompose(JSON.parse(printed)), "compose.yaml");
    writeFileSync(file, JSON.stringify(written));
    let stdout = "";
    const context = {
      api: () => api,
      dockerFlags: async () => [],
      write: (text: string) => (stdout += text),
      note() {},
      now: Date.now,
      signal: new AbortController().signal,
      accepted: new Set(),
      ...more,
    };
    const error = await programFor(context)
      .parseAsync([...line.split(" "), "-f", file], { from: "user" })
      .then(
        () => undefined,
        (thrown) => thrown,
      );
    return { stdout, exitCode: error ? error.exitCode : 0, message: error?.message };
  };
  expect(await skep("up -d", { web: { environment: { PASSWORD: "a" } } })).toMatchObject({
    exitCode: 0,
  });
  return { ...shop, skep };
}

const BOTH = { web: { ...LOSES_PASSWORD, ...READS_SOCKET } };
const rulesIn = (texts: readonly string[]) => texts.join().match(/(?<=--accept )[\w-]+/g);

test("one question shows all seven findings of a deploy", async () => {
  const { skep, store } = await shopWithCli();
  const { context, questions } = person("y");
  const seven = Object.fromEntries([..."abcdefg"].map((key) => [key, READS_SOCKET]));
  expect(await skep("up -d", seven, context)).toMatchObject({ exitCode: 0 });
  expect(questions.map(rulesIn)).toEqual([Array(7).fill("read-only-socket")]);
  expect(store.view((tx) => tx.count("service"))).toBe(8);
});

test("one question shows the findings of the project's files and those of the leader", async () => {
  const { skep, envOf } = await shopWithCli();
  const { context, questions } = person("y");
  expect(await skep("up -d", BOTH, context)).toMatchObject({ exitCode: 0 });
  expect(questions.map(rulesIn)).toEqual([["missing-env-file", "read-only-socket"]]);
  expect(envOf("shop_web") ?? []).toEqual([]);
});

test("a script hears of both rules, and needs both", async () => {
  const { skep, envOf } = await shopWithCli();
  const lacking = async (flags: string) => rulesIn([(await skep(`up -d${flags}`, BOTH)).message]);
  expect(await lacking("")).toEqual(["missing-env-file", "read-only-socket"]);
  expect(await lacking(" --accept missing-env-file")).toEqual(["read-only-socket"]);
  expect(await lacking(" --accept read-only-socket")).toEqual(["missing-env-file"]);
  expect(envOf("shop_web")).toEqual(["PASSWORD=a"]);
  const both = "up -d --careful --accept missing-env-file,read-only-socket";
  expect(await skep(both, BOTH)).toMatchObject({ exitCode: 0 });
});

describe("a diff", () => {
  const findingsIn = (stdout: string) =>
    JSON.parse(stdout).map(({ Kind, Name, Action, Findings = [] }) => [
      `${Action} ${Kind} ${Name}`,
      ...Findings.map(({ Verdict, Rule }) => [Verdict, Rule].join(" ").trim()),
    ]);

  test("fails as the deploy would, and still shows the fields and the findings", async () => {
    const { skep } = await shopWithCli();
    const { stdout, exitCode, message } = await skep("diff --exit-code", BOTH);
    expect([exitCode, rulesIn([message])]).toEqual([1, ["missing-env-file", "read-only-socket"]]);
    expect(stdout).toMatch(
      /^~ service shop_web\n(?: .*\n)*? +Env\.PASSWORD +\[hidden\] → \(none\)/,
    );
    expect(stdout).toMatch(/^ {2}! read-only-socket asks: /m);
    expect(stdout).toMatch(/^ {2}variables shop\n {2}! missing-env-file asks: /m);
    expect(findingsIn((await skep("diff --json", BOTH)).stdout)).toEqual([
      ["update service shop_web", "asks read-only-socket"],
      ["none variables shop", "asks missing-env-file"],
    ]);
  });

  test("lists what Skep would alter, and succeeds", async () => {
    const { skep } = await shopWithCli();
    const volumes = [{ type: "volume", source: "data", target: "/data" }];
    const deploy = { labels: { "skep.volume": "follow" }, update_config: { order: "start-first" } };
    const file = { web: { environment: { PASSWORD: "a" }, volumes, deploy } };
    expect(await skep("diff", file)).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^ {2}\* shop_web is updated stop-first, because/m),
    });
    expect(findingsIn((await skep("diff --json", file)).stdout)).toEqual([
      ["update service shop_web", "alters"],
    ]);
  });

  test("lists how the CLI reads the file, only for a service that changes", async () => {
    const { skep } = await shopWithCli();
    const file = { web: { environment: { PASSWORD: "a", ID: "{{.Task.Color}}" } } };
    expect((await skep("diff", file)).stdout).toMatch(
      /^ {2}\* web.environment.ID: the braces stay/m,
    );
    await skep("up -d", file);
    expect(await skep("diff", file)).toEqual({ stdout: "", exitCode: 0 });
  });

  test("passes with the deploy's --accept", async () => {
    const { skep } = await shopWithCli();
    const line = "diff --exit-code --accept missing-env-file --accept read-only-socket";
    const { stdout, exitCode } = await skep(line, BOTH);
    expect([exitCode, stdout.match(/\S+(?= is accepted: )/g)]).toEqual([
      2,
      ["read-only-socket", "missing-env-file"],
    ]);
  });

  test.for([
    ["mistyped-label", { deploy: { labels: { "skep.corn": "@daily" } } }],
    ["unusable-field", { deploy: { mode: "sometimes" } }],
  ])("gives the refusal by %s as data", async ([rule, web]) => {
    const { stdout, exitCode } = await (await shopWithCli()).skep("diff --json", { web });
    expect([exitCode, findingsIn(stdout)]).toEqual([
      1,
      [["none service shop_web", `refuses ${rule}`]],
    ]);
  });

  test("of an unchanged file is empty", async () => {
    const { skep } = await shopWithCli();
    const same = { web: { environment: { PASSWORD: "a" } } };
    expect(await skep("diff --json", same)).toEqual({ stdout: "[]\n", exitCode: 0 });
  });
});
