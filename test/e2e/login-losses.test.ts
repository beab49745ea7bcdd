/** A login and a CI job keep their cluster when its manager is retired or lost. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { describe, expect, onTestFinished, test } from "vitest";
import { Person } from "../features/access/person.ts";
import { ROUTER_ADDRESS } from "../lib/hosts/lan.ts";
import { HOSTS_NEED, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 90_000;
const ISSUER = fileURLToPath(new URL("../features/access/oidc-main.ts", import.meta.url));
const isSkipped = unavailable(...HOSTS_NEED);

describe.skipIf(isSkipped)("a login", { ...LONG, timeout: 600_000 }, () => {
  async function startManagers(count: number) {
    const hosts = await startHosts({ count, engine: "none" });
    onTestFinished(() => hosts.stop());
    await hosts.init();
    await hosts.first.dockerOk("node", "promote", ...hosts.nodes.slice(1).map(({ name }) => name));
    const root = new Person(hosts, "root");
    await root.ok("skep access listen");
    await eventually("all managers listen", WAIT_MS, async () => {
      const { Managers } = JSON.parse(await root.ok("skep access listen --show --json"));
      return Managers.filter(({ State }) => State === "listening").length === count;
    });
    return { hosts, root };
  }

  async function shown(person: Person, script: string): Promise<string> {
    const result = await person.sh(script);
    console.log(`${person.name}$ ${script.slice(-120)} (exit ${result.code})\n${result.output}`);
    expect.soft(result.code, result.output).toBe(0);
    return result.output;
  }

  test("outlasts its manager's retirement, and a job logs in at any manager", async () => {
    const { hosts, root } = await startManagers(4);
    const [retired, lost] = [hosts.node(3), hosts.node(2)];
    const jane = await new Person(hosts, "jane").logIn(retired, ["--role", "read", "--stack", "*"]);
    await shown(root, `skep node retire --yes ${retired.name}`);
    expect.soft(await shown(jane, "skep node ls")).toContain("so skep continues through");

    const [enter, ...words] = [...hosts.enterRouter, process.execPath, ISSUER];
    const child = spawn(enter, [...words, ROUTER_ADDRESS], { stdio: ["ignore", 1, 2, "ipc"] });
    onTestFinished(() => void child.kill());
    const [issuer] = await once(child, "message");
    const trust = `skep access trust github --repository-id 1234 --ref refs/heads/main --role deploy --stack shop`;
    root.write("ca.pem", issuer.caPem);
    const printed = await shown(root, `${trust} --issuer ${issuer.url} --ca ca.pem`);
    const [forAll, forNew] = [...printed.matchAll(/skep login (\S+) --fingerprint (\S+)/g)];
    expect.soft([forAll, forNew].map((one) => one[1].split(",").length)).toEqual([1, 3]);
    const variables = Object.entries(issuer.githubEnvironment).map(
      ([name, value]) => `export ${name}="${value}";`,
    );
    const job = new Person(hosts, "job").write("ca.pem", issuer.caPem);
    const logIn = (managers: string) =>
      shown(
        job,
        `${variables.join(" ")} export NODE_EXTRA_CA_CERTS=ca.pem MANAGERS="${managers}"; ` +
          `skep login "$MANAGERS" --fingerprint ${forNew[2]}`,
      );
    await logIn(`${retired.address}, ${lost.address}`);
    lost.cut();
    await eventually("a leader is there", WAIT_MS, () => root.ok("skep node ls"));
    expect
      .soft(await shown(job.use("skep"), "skep stack ls"))
      .toContain("so skep continues through");
    await logIn(`${lost.address},${forNew[1]}`);
    expect.soft(await shown(job, "skep stack ls")).not.toContain("continues through");
  });
});
