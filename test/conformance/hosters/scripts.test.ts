/** Runs the scripts of deploy/floating-address against mocks on loopback. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { describe, expect, onTestFinished, test } from "vitest";
import { packageFile } from "../../../shared/node/package-file.ts";
import { runProgram } from "../../../shared/node/programs/run.ts";
import { debianRoot } from "../../lib/hosts/debian.ts";
import { SERVERS } from "../../lib/hosts/engines.ts";
import { LONG } from "../../lib/later.ts";
import { unavailable } from "../../lib/machine.ts";
import { tempFolder } from "../../lib/temp-folder.ts";
import { ADDRESS, APIS, Hoster, OWN } from "./mock-hosters.ts";

async function run(
  api: string,
  { verb = "take", address = ADDRESS, name = "edge", token = "s3cret\n", ...state },
) {
  const hoster = Object.assign(new Hoster(), state);
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, "http://127.0.0.1");
    const body = request.method === "POST" && (await json(request));
    const [status, answer] =
      request.headers.authorization === "Bearer s3cret"
        ? APIS[api](hoster, `${request.method} ${pathname}`, searchParams, body)
        : [401, { message: "unknown token", error: { message: "unknown token" } }];
    response.writeHead(status).end(JSON.stringify(answer));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const folder = tempFolder();
  const file = join(folder, "floating-address");
  const script = readFileSync(packageFile(`deploy/floating-address/${api}.sh`), "utf8");
  // The copy lacks the hoster's URL, so that no fault of the script can reach it.
  writeFileSync(
    file,
    script.replace(/https:[\w./]+/g, `http://127.0.0.1:${server.address().port}`),
  );
  writeFileSync(`${file}.token`, token);
  writeFileSync(join(folder, "sleep"), "#!/bin/sh\n", { mode: 0o755 });
  // The tests' own Debian has no jq.
  const jq = `#!/bin/sh\nexec chroot ${await debianRoot(SERVERS)} /usr/bin/jq "$@"\n`;
  writeFileSync(join(folder, "jq"), jq, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env["PATH"]}`, SERVER_NAME: name };
  return {
    ...(await runProgram(["sh", file, verb, address], { env, limitMs: 60_000 })),
    ...hoster,
  };
}

describe.skipIf(unavailable("curl", "mmdebstrap"))("the script for", LONG, () => {
  describe.each(Object.keys(APIS))("%s", (api) => {
    test.each([
      ["takes the address from another server", {}, [OWN]],
      [
        "takes a free address, with a token from Windows",
        { holder: null, token: "\ufeffs3cret\r\n" },
        [OWN],
      ],
      ["waits for another action", { locks: 1 }, [OWN]],
      ["only reads if the address is here", { holder: OWN }, []],
      ["releases nothing", { holder: OWN, verb: "release" }, []],
    ])("%s", async (_what, given, assigned) => {
      expect(await run(api, given)).toMatchObject({ code: 0, holder: OWN, assigned });
    });

    test.each([
      [{ ending: "failed" }, "the action has failed"],
      [{ ending: "overtaken" }, "192.0.2.7 is not assigned to edge"],
      [{ address: "192.0.2.9" }, "192.0.2.9"],
      [{ name: "edge&x" }, "with the name edge&x"],
      [{ token: "old" }, "unknown token"],
      [{ token: "TOKEN=s3cret" }, "expected the API's token"],
      [{ verb: "move" }, "usage"],
    ])("fails with %j", async (given, message) => {
      const { code, stderr } = await run(api, given);
      expect([code, stderr]).toEqual([1, expect.stringContaining(message)]);
      expect(stderr).not.toContain("s3cret");
    });
  });

  test("hetzner finds an IPv6 address's network, and unassigns it if the API asks", async () => {
    const given = { address: "2001:db8:1:2::1", needsUnassign: true };
    expect(await run("hetzner", given)).toMatchObject({ code: 0, assigned: [null, OWN] });
  });
});
