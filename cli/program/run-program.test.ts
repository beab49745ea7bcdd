/** Runs the built `skep` beside a plain engine, as in a CI job with Docker-in-Docker. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { packageFile } from "../../shared/node/package-file.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { writeContext } from "../connection/docker-context.ts";
import { updateKnownClusters } from "../connection/known-clusters.ts";

async function serve(answer: (path: string) => readonly [number, unknown]): Promise<string> {
  const server = createServer(({ url }, response) => {
    const [status, body] = answer(url);
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `tcp://127.0.0.1:${server.address().port}`;
}

async function job(variables = {}, machines = {}) {
  const engine = await serve((path) =>
    path.includes("/skep/")
      ? [404, { message: "page not found" }]
      : [503, { message: SWARM_TEXTS.notActive }],
  );
  const cluster = await serve((path) => [
    200,
    path.includes("/secrets") ? [] : { ID: "7", Objects: [] },
  ]);
  const home = tempFolder();
  const env = {
    PATH: home,
    XDG_CONFIG_HOME: home,
    DOCKER_CONFIG: home,
    DOCKER_HOST: engine,
    ...variables,
  };
  await writeContext("skep", cluster, env);
  await updateKnownClusters(env, (known) => ({ ...known, default: "skep", machines }));
  return (line: string) =>
    promisify(execFile)(process.execPath, [packageFile("cli/bin/skep.js"), ...line.split(" ")], {
      env,
    });
}

test.each(["secret ls", "status"])(
  "skep %s names the variable that hides a login",
  async (line) => {
    const skep = await job();
    const { stderr } = await skep(line).catch((error) => error);
    expect(stderr).toMatch(/DOCKER_HOST has sent this command to tcp:.* use `skep --context skep`/);
    expect(stderr).not.toContain("skep init");
  },
);

test("a plan in the login's context runs skep, which is not on the PATH", async () => {
  const skep = await job();
  const { stdout } = await skep("--context skep plan --json -- skep secret ls");
  expect(JSON.parse(stdout)).toMatchObject({ Objects: [] });
});

test("a plan prefers the skep on the PATH, which may be a wrapper", async () => {
  const PATH = tempFolder();
  writeFileSync(`${PATH}/skep`, "#!/bin/sh\necho wrapped >&2\n", { mode: 0o755 });
  const skep = await job({ PATH });
  expect((await skep("--context skep plan -- skep secret ls")).stderr).toContain("wrapped");
});

test("each address of a distant server gets two seconds to accept", async () => {
  const print = "console.error(net.getDefaultAutoSelectFamilyAttemptTimeout())";
  const hook = encodeURIComponent(`import net from "node:net"; process.on("exit", () => ${print})`);
  const skep = await job({ NODE_OPTIONS: `--import=data:text/javascript,${hook}` });
  expect((await skep("--version")).stderr).toBe("2000\n");
});

const ADVICE = "the label is skep up now; see `skep why web`";

test.each([
  ["a refusal", 400, { message: ADVICE }],
  ["a warning", 200, { Warnings: [ADVICE] }],
])("addresses the commands of %s", async (_, status, body) => {
  const host = await serve((path) =>
    path.includes("/volumes/policy") ? [status, body] : [200, {}],
  );
  // At a local address, only a reader who knows other machines gets flags.
  const skep = await job({}, { n1: "root@a" });
  const line = `-H ${host} settings set volume-policy home`;
  const { stderr } = await skep(line).catch((error) => error);
  expect(stderr).toContain(`the label is skep up now; see \`skep -H ${host} why web\``);
});

test("a migration's docker commands stay with the Swarm", async () => {
  const message = "`docker service rm a`, `skep migrate back`";
  const host = await serve(() => [400, { message }]);
  const skep = await job({}, { n1: "root@a" });
  const line = `-H ${host} migrate status --engine ${host}`;
  const { stderr } = await skep(line).catch((error) => error);
  expect(stderr).toContain(`\`docker service rm a\`, \`skep -H ${host} migrate back\``);
});
