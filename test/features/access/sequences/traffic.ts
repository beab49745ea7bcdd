/** A team gets no traffic of another stack. */
import assert from "node:assert/strict";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { type Sequences, SOON_MS, type Stage } from "../../volumes/sequences/stage.ts";
import { Person } from "../person.ts";
import { adminsApp, app, refuses, serving, TEAM_IMAGE, team, up } from "./people.ts";

const PAY = "pay.corp.example";
/** Its bit in a process's `CapEff`. */
const NET_RAW = 1n << 13n;

/** Waits until a visitor with the password gets that word. */
async function answers({ hosts, manager }: Stage, place: string, word: string): Promise<void> {
  const [host] = place.split("/");
  const way = ["--noproxy", "*", "--resolve", `${host}:443:${manager.address}`];
  await eventually(`${place} answers ${word}`, SOON_MS, async () => {
    const { stdout } = await hosts.client.run(
      "curl",
      "-sk",
      "-u",
      "ada:sesame",
      ...way,
      `https://${place}`,
    );
    assert.equal(stdout.trim(), word);
    return true;
  });
}

async function addressesOf(stage: Stage, service: string): Promise<readonly string[]> {
  const lines = await stage.exec(service, "ip -o -4 address");
  return [...lines.matchAll(/inet ([\d.]+)/g)].flatMap(([, one]) =>
    one === "127.0.0.1" ? [] : one,
  );
}

const ON_DOCKER: Sequences = {
  T2: {
    title: "a wildcard's grant gives no path of a host that another stack serves",
    async play(stage) {
      const joan = await team(stage, "joan", "t2", "--host", "*.corp.example");
      const root = new Person(stage.hosts, "root-t2").write("users", "ada:sesame");
      const labels = { "skep.http": `${PAY}:80`, "skep.http.auth": "secret:users" };
      await up(root, "t2pay", {
        services: { web: adminsApp({ ...serving("pay"), deploy: { labels } }) },
        secrets: { users: { file: "./users" } },
      });
      const site = (route: string) => ({
        name: "t2",
        services: { web: app({ ...serving("joan"), deploy: { labels: { "skep.http": route } } }) },
      });
      await up(joan, "t2", site("shop.corp.example:80"));
      await answers(stage, "shop.corp.example/", "joan");
      joan.write("compose.yaml", site(`${PAY}:80/api`));
      const update = `docker service update -d --label-add skep.http=${PAY}:80/api t2_web`;
      for (const command of ["skep up", update]) {
        const refusal = await refuses(joan, command, /--host pay\.corp\.example/);
        assert.doesNotMatch(refusal, /t2pay/);
      }
      await answers(stage, `${PAY}/api/`, "pay");

      await root.ok(`skep access update ${joan.name} --host ${PAY}`);
      await joan.ok("skep up");
      await answers(stage, `${PAY}/api/`, "joan");
      await answers(stage, `${PAY}/`, "pay");
    },
  },

  T7: {
    title:
      "a service without a network reaches no other stack's containers, and has no raw sockets",
    async play(stage) {
      const joan = await team(stage, "joan", "t7", "--port", "8071");
      const max = await team(stage, "max", "t7b");
      const root = new Person(stage.hosts, "root-t7");
      // Anybody may reach port 81 if it is published, and port 80 never is.
      const create = (person: Person, name: string, ...options: string[]): Promise<string> => {
        const image = person === root ? BUSYBOX_IMAGE : TEAM_IMAGE;
        const place = `--constraint node.hostname==${stage.manager.name} --stop-signal SIGKILL`;
        const words = ["docker service create -d --name", name, place, ...options, image];
        return person.ok(
          `${words.join(" ")} sh -c 'httpd -f -p 81 -h /www & httpd -f -p 80 -h /www'`,
        );
      };
      await create(root, "t7plain");
      await create(root, "t7published", "--publish 8070:81");
      await create(max, "t7b_web");
      await create(joan, "t7_plain");
      await create(joan, "t7_published", "--publish 8071:81");
      const reaches = async (from: string, address: string, port = 80): Promise<boolean> => {
        const get = `printf 'GET / HTTP/1.0\\r\\n\\r\\n' | nc -w 1 ${address} ${port} || true`;
        return (await stage.exec(from, get)).includes("skep");
      };
      for (const from of ["t7_plain", "t7_published"]) {
        await eventually(`${from} reaches a published port`, SOON_MS, () =>
          reaches(from, stage.host(2).address, 8070),
        );
        for (const other of ["t7plain", "t7published", "t7b_web"]) {
          for (const address of await addressesOf(stage, other)) {
            assert.ok(await reaches(other, address), `${other} does not listen at ${address}`);
            assert.ok(!(await reaches(from, address)), `${from} reaches ${other} at ${address}`);
          }
        }
      }
      const hasRawSockets = async (service: string): Promise<boolean> => {
        const mask = await stage.exec(service, "sed -n 's/^CapEff:.//p' /proc/1/status");
        return (BigInt(`0x${mask}`) & NET_RAW) !== 0n;
      };
      // Podman gives them to no container by default.
      assert.equal(await hasRawSockets("t7published"), this.hosts?.engine !== "podman");
      assert.equal(await hasRawSockets("t7_published"), false);
      await refuses(
        joan,
        "docker service update -d --network-add bridge t7_plain",
        /--network bridge/,
      );
    },
  },
};

export const TRAFFIC: Sequences = {
  ...ON_DOCKER,
  "T7-podman": { ...ON_DOCKER.T7, hosts: { engine: "podman" } },
};
