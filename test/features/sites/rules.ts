/** Only those may enter a site whom its labels let in. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import type { Host } from "../../lib/hosts.ts";
import { LONG } from "../../lib/later.ts";
import { LAST_RELEASE, releaseProgram, releaseUnavailable } from "../../lib/release.ts";
import { eventually } from "../../lib/wait.ts";
import { on, WAIT_MS, type World } from "./world.ts";

const SITE = "staging.example.com";

async function restart(host: Host, program: string): Promise<void> {
  await host.stop();
  host.program = program;
  await host.start();
}

export function rules(use: () => World): void {
  afterEach(() => use().removeServices());

  const statuses = async (headers = {}): Promise<string> => {
    const world = use();
    const answers = await Promise.all(
      world.edges.map((edge) => world.get(SITE, edge, { headers })),
    );
    return String(answers.map(({ status }) => status));
  };
  const answer = (status: number, headers = {}) =>
    eventually(
      `both edges answer ${status}`,
      4 * WAIT_MS,
      async () => (await statuses(headers)) === `${status},${status}`,
    );

  test("a password protects a site through a new secret, a deploy and a reboot", LONG, async () => {
    const world = use();
    const file = join(world.hosts.folder, "users");
    const newPassword = async () => {
      const { stdout, stderr } = await world.manager.skep("http", "password", "ada");
      writeFileSync(file, `\ufeff# staff\r\n${stdout.trim()}\r\n`);
      const pair = `ada:${/ is (\w+)/.exec(stderr)[1]}`;
      return { authorization: `Basic ${btoa(pair)}` };
    };
    const first = await newPassword();
    await world.docker("secret", "create", "users", file);
    await world.create(
      "staging",
      `${SITE}:8080`,
      "--label=skep.http.auth=secret:users",
      ...on(world.worker),
    );
    await answer(200, first);
    await world.listed(/staging .* auth=secret:users/);
    const seen = new Set<string>();
    let isOver = false;
    const stranger = (async () => {
      while (!isOver) seen.add(await statuses());
    })();
    const second = await newPassword();
    try {
      await world.expectNoFailure(world.webSockets(), async () => {
        await world.manager.skepOk("secret", "set", "users", file);
        await answer(200, second);
        await world.deploy("staging", "2", 1);
      });
    } finally {
      isOver = true;
      await stranger;
    }
    expect([[...seen], await statuses(first)]).toEqual([["401,401"], "401,401"]);
    const refused = [
      await world.manager.docker("service", "update", "-d", "--publish-add=8099:8080", "staging"),
      await world.manager.docker("secret", "rm", "users"),
      await world.manager.skep("settings", "set", "network-ingress", "open"),
    ];
    expect(refused.map(({ stderr }) => stderr)).toEqual([
      expect.stringContaining("the routed port 8080 is published"),
      expect.stringContaining("in use by the following service: staging"),
      expect.stringContaining("the rules of the service: staging"),
    ]);
    world.edge.cutFrom(world.manager);
    try {
      await world.edge.reboot();
      const { status } = await eventually("the edge answers", 2 * WAIT_MS, () =>
        world.get(SITE, world.edge),
      );
      expect(status).toBe(401);
    } finally {
      world.edge.heal(world.manager);
    }
    await eventually(
      "both edges serve",
      4 * WAIT_MS,
      async () => (await statuses(second)) === "200,200",
    );
  });

  test.skipIf(releaseUnavailable(LAST_RELEASE))(
    "a password's exceptions hold on both edges, also an older one, and no rollback opens the site",
    { ...LONG, timeout: 300_000 },
    async () => {
      const world = use();
      const { manager, edge } = world;
      const file = join(world.hosts.folder, "staff");
      writeFileSync(file, "ada:one");
      await world.docker("secret", "create", "staff", file);
      await world.create("staging", `${SITE}:8080`, "--publish=8097:8080", ...on(world.worker));
      await answer(200);
      const labels = ["auth=secret:staff", "auth.cookie=on"];
      const adding = labels.map((one) => `--label-add=skep.http.${one}`);
      await world.update("staging", "--publish-rm=8080", ...adding);
      await answer(401);
      const { stderr } = await manager.docker("service", "rollback", "-d", "staging");
      expect(stderr).toContain("the routed port 8080 is published");

      const password = { authorization: `Basic ${btoa("ada:one")}` };
      await answer(200, password);
      const { headers } = await world.get(SITE, edge, { headers: password });
      const token = { authorization: "Bearer token" };
      const proved = { ...token, cookie: String(headers["set-cookie"]).split(";")[0] };
      expect([await statuses(token), await statuses(proved)]).toEqual(["401,401", "200,200"]);
      const except = `skep.http.auth.except=${world.hosts.outsider.address}`;
      await world.update("staging", `--label-add=${except}`);
      await answer(200, token);

      const { program } = edge;
      try {
        await restart(edge, await releaseProgram(LAST_RELEASE));
        await answer(200, token);
        await answer(200, password);
      } finally {
        await restart(edge, program);
      }
      await answer(200, token);
      await world.update("staging", "--label-rm=skep.http.auth.except");
      await answer(401, token);
      await answer(200, proved);
      writeFileSync(file, "ada:two");
      await manager.skepOk("secret", "set", "staff", file);
      await answer(401, proved);
    },
  );

  test("no spelling of a protected path reaches the open site beside it", LONG, async () => {
    const world = use();
    await world.create("staging", `${SITE}:8080`);
    await world.create("admin", `${SITE}:8080/admin`, "--label=skep.http.allow=192.0.2.0/24");
    await world.served(SITE);
    await world.served(`${SITE}/admin`, world.edges, 403);
    for (const edge of world.edges) {
      for (const version of ["--http1.1", "--http2"]) {
        const flags = [version, "-sk", "--path-as-is", "-o/dev/null", "-w%{http_code}"];
        const via = ["--resolve", `${SITE}:443:${edge.address}`];
        const found = [];
        for (const path of ["//admin", "/x/../admin", "/%61dmin", "/admins"]) {
          const url = `https://${SITE}${path}`;
          found.push(await world.hosts.outsider.runOk("curl", ...flags, ...via, url));
        }
        expect(found, `${edge.name} ${version}`).toEqual(["400", "400", "400", "200"]);
      }
    }
  });

  test("a protected site is closed to another service's task", {
    ...LONG,
    timeout: 300_000,
  }, async () => {
    const world = use();
    const { manager, edge, worker } = world;
    const allow = `--label=skep.http.allow=${world.hosts.outsider.address}`;
    await world.create("staging", `${SITE}:8080`, allow, ...on(manager));
    await world.create("any", "*.example.com:8080", "--mode=global", "--publish=8098:8080");
    await answer(200);
    const [{ ID }] = await world.runningTasks("staging");
    const format = "{{range .NetworksAttachments}}{{index .Addresses 0}}{{end}}";
    const address = (await world.docker("inspect", "-f", format, ID)).replace(/\/.*/, "");
    for (const host of [manager, edge, worker]) {
      const id = await eventually("the other task runs", WAIT_MS, () =>
        host.engine("ps", "-q", "-f", "name=any").then((found) => found || undefined),
      );
      const fetch = (url: string) => host.engine("exec", id, "timeout", "2", "wget", "-qO-", url);
      expect(await fetch("http://127.0.0.1:8080/")).toContain("any");
      await expect(fetch(`http://${address}:8080/`), host.name).rejects.toThrow();
    }
  });

  test("a refused visitor wakes no service, and a rate limits the others", LONG, async () => {
    const world = use();
    const labels = [
      "skep.scale=0..2",
      "skep.scale.requests=10",
      "skep.http.allow=192.0.2.0/24",
    ].map((one) => `--label=${one}`);
    await world.create("staging", `${SITE}:8080`, "--replicas=0", ...labels, ...on(world.worker));
    await answer(403);
    for (let round = 0; round < 20; round++) expect(await statuses()).toBe("403,403");
    expect(await world.docker("service", "ps", "--quiet", "staging")).toBe("");
    await world.update("staging", `--label-add=skep.http.allow=${world.hosts.outsider.address}`);
    await answer(200);
    await world.update("staging", "--label-add=skep.http.rate=3 per hour");
    await answer(429);
    await world.listed(/allow=198.51.100.100\/32 rate=3\/1h/);
  });
}
