/** `skep http logs` merges the requests of two edges, and a team sees only its own. */
import { expect, onTestFinished, test } from "vitest";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import type { Host, Hosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import { Person } from "../access/person.ts";

const WAIT_MS = 30_000;
/** `/cgi-bin/fail` answers 502 after the seconds in its query. */
const SERVE = `mkdir -p /tmp/w/cgi-bin && cd /tmp/w && echo hello >index.html
printf '#!/bin/sh\\nsleep $$QUERY_STRING; echo Status: 502 Broken; echo' >cgi-bin/fail
chmod +x cgi-bin/fail && exec httpd -f -p 8080`;

const site = (labels: object) => ({
  image: BUSYBOX_IMAGE,
  command: ["sh", "-c", SERVE],
  deploy: { labels },
});

export function requestLogs(hosts: () => Hosts): void {
  test("skep http logs merges the edges' requests, and shows a team only its own", async () => {
    const [manager, worker] = hosts().nodes;
    const admin = new Person(hosts(), "operator");
    const visit = async (edge: Host, host: string, path: string): Promise<string> => {
      const flags = ["-sko/dev/null", "-m9", "-w%{http_code}", "--resolve"];
      const url = `https://${host}${path}`;
      return (await manager.run("curl", ...flags, `${host}:443:${edge.address}`, url)).stdout;
    };
    const found = async (person: Person, words: string): Promise<readonly string[]> =>
      (await person.ok(`skep http logs --json ${words}`))
        .split("\n")
        .flatMap((line) => (line === "" ? [] : JSON.parse(line)))
        .map(({ edge, service, status, path }) => `${edge} ${service} ${status} ${path}`);

    await manager.dockerOk("node", "update", "--label-add", "skep.edge=on", worker.name);
    const closed = { "skep.http": "shop.test/admin:8080", "skep.http.allow": "192.0.2.0/24" };
    const shop = { web: site({ "skep.http": "shop.test:8080" }), admin: site(closed) };
    admin.write("shop.yaml", { services: shop });
    admin.write("blog.yaml", { services: { web: site({ "skep.http": "blog.test:8080" }) } });
    onTestFinished(() => admin.sh("skep stack rm shop blog"));
    for (const name of ["shop", "blog"])
      await admin.ok(`skep stack deploy --resolve-image never -c ${name}.yaml ${name}`);
    const off = await admin.sh("skep http logs shop");
    expect(off.output).toContain("skep settings set http-access-log on");
    expect(off.code).not.toBe(0);

    await admin.ok("skep settings set http-access-log on");
    for (const edge of [manager, worker]) {
      await eventually(`${edge.name} logs a request`, WAIT_MS, async () => {
        await visit(edge, "blog.test", "/");
        await visit(edge, "shop.test", "/");
        return (await found(admin, "shop")).includes(`${edge.name} shop_web 200 /`);
      });
    }
    expect(await visit(worker, "shop.test", "/cgi-bin/fail?2")).toBe("502");
    await visit(manager, "shop.test", "/cgi-bin/fail?2");
    await visit(manager, "blog.test", "/cgi-bin/fail?0");
    await visit(worker, "shop.test", "/admin/users");
    await visit(worker, "nobody.test", "/lost");
    const slow = ["host-2 shop_web 502 /cgi-bin/fail", "host-1 shop_web 502 /cgi-bin/fail"];
    const [ofBlog, refused] = [
      "host-1 blog_web 502 /cgi-bin/fail",
      "host-2 shop_admin 403 /admin/users",
    ];
    const failed = [...slow, ofBlog, refused, "host-2 undefined 404 /lost"];
    expect(await found(admin, "--status 403,404 --status 502")).toEqual(failed);
    expect(await found(admin, "shop --since 1h --status 5xx --slower 1s")).toEqual(slow);
    expect(await admin.ok("skep http logs shop_admin --grep users")).toMatch(
      /^shop_admin@host-2 \| \S+Z 403 \d+ms \d+B \S+ - GET shop\.test \/admin\/users$/,
    );
    expect((await admin.sh("skep http logs --status 6xx")).output).toContain("like 404 or 5xx");

    await admin.ok("skep access listen");
    const team = new Person(hosts(), "team");
    await team.logIn(manager, ["--role", "deploy", "--stack", "shop", "--host", "shop.test"]);
    await admin.ok("skep access hand-over shop");
    expect(await found(team, "--status 403,404,502")).toEqual([...slow, refused]);
    expect((await team.sh("skep http logs blog_web")).output).toContain("no service or stack");

    await worker.stop();
    await worker.start();
    await admin.ok("skep settings set http-access-log off");
    await eventually("the lines outlast a restart and the setting", WAIT_MS, async () => {
      expect(await found(admin, "shop --status 5xx --slower 1s")).toEqual(slow);
      return true;
    });
  });
}
