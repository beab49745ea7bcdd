/** The addresses of published ports, through the API. */

import { describe, expect, test } from "vitest";
import { mappingOf } from "../../shared/domain/network/port-bindings.ts";
import { isPrivatePort } from "../../shared/domain/network/private-ports.ts";
import { HOUR_MS } from "../../shared/util/time-units.ts";
import { app } from "../features/stacks/testing.ts";
import { openDatabaseNotices } from "./database-ports.ts";
import { clientsForTest, ROLLBACKS } from "./testing.ts";

const [BIND, ADDRESS] = ["skep.publish.bind", "skep.publish.address"];

/** @param ports such as `8081:8080`, `:53` or `80:80:host` */
function publishing(name: string, Labels: object, ...ports: readonly string[]) {
  const Ports = ports.map((text) => {
    const [published, target, PublishMode = "ingress"] = text.split(":");
    return { PublishedPort: Number(published), TargetPort: Number(target), PublishMode };
  });
  return app(name, {}, { Labels, EndpointSpec: { Ports } });
}
const db = (bind: string, ...ports: string[]) =>
  publishing("db", bind === "" ? {} : { [BIND]: bind }, ...ports);
const LOCAL = db("127.0.0.1:5432:5432", "5432:5432");

describe("docker stack deploy, which drops addresses,", () => {
  test.each([
    ["the same port", ["5432:5432"], "127.0.0.1:5432:5432"],
    ["another number", ["5433:5432"], "127.0.0.1:5433:5432/tcp"],
    ["another target", ["5432:5433"], "127.0.0.1:5432:5433/tcp"],
    ["no number", [":5432"], "127.0.0.1::5432/tcp"],
    ["host mode", ["5432:5432:host"], "127.0.0.1:5432:5432"],
    ["a second port", ["80:80", "5432:5432"], "127.0.0.1:5432:5432"],
    ["no port", [], undefined],
  ])("keeps the binding with %s", async (_, ports, label) => {
    const { up, docker, labelOf } = await clientsForTest();
    await up([LOCAL]);
    await docker(db("", ...ports));
    expect(labelOf("shop_db", BIND)).toBe(label);
  });

  test("keeps it after a removal, under a new name, and beside a host-mode port's old service", async () => {
    const { up, docker, remove, labelOf } = await clientsForTest();
    await up([LOCAL]);
    await remove("shop_db");
    const { Warnings } = await docker(publishing("pg", {}, "5432:5432:host"));
    expect(Warnings.join()).toContain("shop_pg keeps its port 5432:5432/tcp on 127.0.0.1");
    await docker(publishing("next", {}, "5432:5432:host"));
    expect(labelOf("shop_next", BIND)).toBe("127.0.0.1:5432:5432/tcp");
  });

  test("keeps a range short, and the address of a whole service", async () => {
    const { up, docker, labelOf } = await clientsForTest();
    const range = ["7000:7000", "7001:7001", "7002:7002"];
    const web = (Labels: object) => publishing("web", Labels, "81:80");
    await up([
      db("[::1]:7000-7003:7000-7003", ...range, "7003:7003"),
      web({ [ADDRESS]: "10.0.0.1" }),
    ]);
    await docker(db("", ...range));
    await docker(web({}));
    expect(labelOf("shop_db", BIND)).toBe("[::1]:7000-7002:7000-7002/tcp");
    expect([ADDRESS, BIND].map((one) => labelOf("shop_web", one))).toEqual(["10.0.0.1", undefined]);
  });

  test("is refused if both numbers change", async () => {
    const { up, docker } = await clientsForTest();
    await up([LOCAL]);
    await expect(docker(db("", "6543:6543"))).rejects.toThrow(`${BIND}=127.0.0.1:6543:6543/tcp`);
  });

  test.each(["off", "0.0.0.0:81:80"])("opens the port for good with %s", async (value) => {
    const { up, docker, remove, labelOf } = await clientsForTest();
    await up([db("127.0.0.1:81:80", "81:80")]);
    await docker(db(value, "81:80"));
    await docker(db("", "81:80"));
    await remove("shop_db");
    await docker(db("", "81:80"));
    expect(labelOf("shop_db", BIND)).toBeUndefined();
  });
});

test("a client that can name an address is refused without one, also after a removal", async () => {
  const { up, skepService, docker, remove } = await clientsForTest();
  const ways = /as 127.0.0.1:543.:5432\/tcp. To open it on purpose, publish it as 0.0.0.0:543/;
  await up([LOCAL]);
  await expect(up([db("", "5432:5432")])).rejects.toThrow(ways);
  await expect(up([publishing("pg", {}, "5432:5432")])).rejects.toThrow(ways);
  await expect(skepService(db("", "5433:5432"))).rejects.toThrow(ways);
  await remove("shop_db");
  await expect(up([db("", "5432:5432")])).rejects.toThrow(ways);
  await up([db("0.0.0.0:5432:5432", "5432:5432")]);
  const alone = (Labels: object) => ({ ...publishing("x", {}, "81:80"), Name: "alone", Labels });
  await docker(alone({ [BIND]: "127.0.0.1:81:80" }));
  await expect(docker(alone({}))).rejects.toThrow(`${BIND}=off`);
});

test("docker stack deploy opens a limited target by a second port only on purpose", async () => {
  const { up, docker, update, labelOf } = await clientsForTest();
  await up([db("127.0.0.1:81:80", "81:80")]);
  const label = "127.0.0.1:81:80/tcp,127.0.0.1:82:80/tcp";
  await expect(docker(db("", "81:80", "82:80"))).rejects.toThrow(`${BIND}=${label}`);
  await docker(db(label, "81:80", "82:80"));
  await docker(db("", "81:80", "82:80", "443:443"));
  expect(labelOf("shop_db", BIND)).toBe(label);
  const { EndpointSpec } = db("", "81:80", "82:80", "83:80");
  await update("shop_db", (spec) => ({ ...spec, EndpointSpec }));
  await up([db(label, "81:80", "82:80", "84:80")]);
});

test("a service's address does not seem to limit a new host-mode port", async () => {
  const { up, docker } = await clientsForTest();
  const web = (Labels: object, ...ports: string[]) =>
    publishing("web", { [ADDRESS]: "127.0.0.1", ...Labels }, ...ports);
  await expect(up([web({}, "81:80:host")])).rejects.toThrow("publish it as 127.0.0.1:81:80/tcp");
  await expect(docker(web({}, "81:80:host"))).rejects.toThrow(`${BIND}=127.0.0.1:81:80/tcp`);
  await up([web({}, "81:80:host")], "accept");
  await up([web({ edited: "1" }, "81:80:host")]);
  await expect(up([web({}, "81:80:host", "82:82:host")])).rejects.toThrow("82:82/tcp");
  await up([web({ [BIND]: "0.0.0.0:82:82" }, "81:80:host", "82:82:host")]);
});

test("a new host-mode port is named beside other ports' doubts, because one yes accepts all", async () => {
  const { up, docker } = await clientsForTest();
  const web = (Labels: object, ...ports: string[]) =>
    publishing("web", { [ADDRESS]: "10.0.0.1", ...Labels }, ...ports);
  const bound = { [BIND]: "127.0.0.1:81:80" };
  await up([web(bound, "81:80:host")]);
  const refusal = await up([web({}, "81:80:host", "82:82:host")]).catch(String);
  expect(refusal.match(/port \S+ of shop_web would \w+/g)).toEqual([
    "port 81:80/tcp of shop_web would no",
    "port 82:82/tcp of shop_web would answer",
  ]);
  await expect(docker(web({}, "81:80:host", "82:82:host"))).rejects.toThrow("82:82/tcp");
});

test.each([
  ["lose their address", { [BIND]: "127.0.0.1:81-85:81-85,127.0.0.1:90:90" }, {}],
  ["only seem limited", undefined, { [ADDRESS]: "127.0.0.1" }],
])("the question names all of many ports that %s", async (_, earlier, labels) => {
  const { up } = await clientsForTest();
  const ports = [81, 82, 83, 84, 85, 90].map((port) => `${port}:${port}:host`);
  if (earlier) await up([publishing("web", earlier, ...ports)]);
  await expect(up([publishing("web", labels, ...ports)])).rejects.toThrow(
    /81:81.*82:82.*83:83.*127.0.0.1:84-85:84-85\/tcp,127.0.0.1:90:90\/tcp/s,
  );
});

test("an unchanged label follows an update of the ports", async () => {
  const { up, docker, labelOf } = await clientsForTest();
  await up([LOCAL]);
  await expect(docker(db("127.0.0.1:5432:5432", "1:1"))).rejects.toThrow("publishes no port");
  await docker(db("127.0.0.1:5432:5432", "5433:5432"));
  expect(labelOf("shop_db", BIND)).toBe("127.0.0.1:5433:5432/tcp");
  await docker(db("127.0.0.1:5433:5432/tcp"));
  expect(labelOf("shop_db", BIND)).toBeUndefined();
});

test("another service's port with the same target is none of its business", async () => {
  const { up, labelOf } = await clientsForTest();
  await up([publishing("admin", { [BIND]: "127.0.0.1:8081:80" }, "8081:80")]);
  await up([publishing("web", {}, "8080:80")]);
  expect(labelOf("shop_web", BIND)).toBeUndefined();
});

describe.each(ROLLBACKS)("%s", (way) => {
  test.each([
    [db("", "5432:5432"), "127.0.0.1:5432:5432"],
    [db("0.0.0.0:5433:5432", "5433:5432"), "127.0.0.1:5433:5432/tcp"],
    [db("127.0.0.2:5432:5432", "5432:5432"), "127.0.0.2:5432:5432"],
  ])("opens no port: %#", async (first, label) => {
    const { up, rollbacks, labelOf } = await clientsForTest();
    await up([first]);
    await up([LOCAL]);
    await rollbacks[way]("shop_db");
    expect(labelOf("shop_db", BIND)).toBe(label);
  });
});

test("a rollback that brings a removed service back keeps its last binding", async () => {
  const { up, rollBack, labelOf } = await clientsForTest();
  for (const services of [[db("", "5432:5432")], [LOCAL], []]) await up([app("web"), ...services]);
  await rollBack(1);
  expect(labelOf("shop_db", BIND)).toBe("127.0.0.1:5432:5432/tcp");
});

describe("a database's port", () => {
  const PUBLIC = "203.0.113.7";

  async function databases(address = "10.0.0.1", networkHost = "filters") {
    const clients = await clientsForTest(address);
    await clients.store.update((tx) => {
      for (const one of [...tx.all("node")])
        tx.update("node", {
          ...one,
          description: { ...one.description, runtime: "docker", networkHost },
        });
    });
    const privateOf = (name = "shop_db") => {
      const { spec, ...service } = clients.service(name);
      return spec.EndpointSpec.Ports.filter((one) => isPrivatePort(service, spec, one)).map(
        mappingOf,
      );
    };
    const notices = (ageMs = 0) => {
      const now = clients.service("shop_db").meta.createdMs + ageMs;
      return clients.store.view((tx) => openDatabaseNotices({ tx, now }).map((one) => one.text));
    };
    return { ...clients, privateOf, notices };
  }

  const imported = ({ ok }, Spec) =>
    ok("POST", "/skep/v1/migration/services", { Spec, SwarmID: "theirs", SwarmDigest: "d" });

  test.each([
    ["6379:6379", "6379:6379/tcp"],
    ["16379:6379", "16379:6379/tcp"],
    [":6379", "6379/tcp"],
    ["6379:6379:host", "6379:6379/tcp"],
  ])("is private as %s, and each client hears once how to open it", async (port, mapping) => {
    const ways = {
      up: "publish it as 0.0.0.0:",
      skepService: "publish it as 0.0.0.0:",
      docker: `the label ${BIND}=0.0.0.0:`,
    };
    for (const [door, way] of Object.entries(ways)) {
      const clients = await databases(door === "up" ? PUBLIC : "10.0.0.1");
      const send = async (spec) =>
        JSON.stringify(await clients[door](door === "up" ? [spec] : spec));
      expect(await send(db("", port))).toMatch(
        new RegExp(`of Redis, only to private addresses.*${way}`),
      );
      expect(await send(db("", port, "81:80"))).not.toContain("private addresses");
      expect([clients.privateOf(), clients.notices(HOUR_MS)]).toEqual([[mapping], []]);
    }
  });

  test("has a notice only if docker stack deploy has created its service", async () => {
    const cache = db("", "6379:6379");
    const [ofSkep, ofDocker] = [await databases(), await databases()];
    await ofSkep.docker(app("web"));
    await ofSkep.up([app("web"), cache]);
    expect([ofSkep.privateOf(), ofSkep.notices()]).toEqual([["6379:6379/tcp"], []]);
    await ofDocker.up([app("web")]);
    await ofDocker.docker(cache);
    expect(ofDocker.notices()).toEqual([expect.stringContaining("only to private addresses")]);
    await ofDocker.up([app("web"), app("api"), cache]);
    expect(ofDocker.notices()).toHaveLength(1);
  });

  test.each([
    ["on loopback", db("127.0.0.1:6379:6379", "6379:6379")],
    ["to all on purpose", db("0.0.0.0:6379:6379", "6379:6379")],
    ["as the number of another port", db("", "6379:80")],
  ])("is published as it is written %s", async (_, spec) => {
    const { up, privateOf, notices } = await databases(PUBLIC);
    await up([spec]);
    expect([privateOf(), notices()]).toEqual([[], []]);
  });

  test("is private beside a long range, but not as a part of one", async () => {
    const { up, privateOf } = await databases();
    const range = Array.from({ length: 100 }, (_, at) => `${6300 + at}:${6300 + at}`);
    await up([db("", "5432:5432", ...range)]);
    expect(privateOf()).toEqual(["5432:5432/tcp"]);
  });

  test("becomes private when it loses 0.0.0.0", async () => {
    const { up, privateOf } = await databases();
    await up([db("0.0.0.0:6379:6379", "6379:6379")]);
    await up([db("", "6379:6379")]);
    expect(privateOf()).toEqual(["6379:6379/tcp"]);
  });

  test("loses 0.0.0.0 to docker stack deploy only on purpose", async () => {
    const { up, docker, update, privateOf } = await databases();
    await up([db("0.0.0.0:6379:6379", "6379:6379")]);
    await expect(docker(db("", "6379:6379"))).rejects.toThrow(
      `${BIND}=0.0.0.0:6379:6379/tcp. To close it, first run \`docker service update --label-rm ${BIND} shop_db\``,
    );
    await docker(db("0.0.0.0:6379:6379/tcp", "6379:6379"));
    expect(privateOf()).toEqual([]);
    await update("shop_db", ({ Labels: { [BIND]: _, ...Labels }, ...spec }) => ({
      ...spec,
      Labels,
    }));
    await docker(db("", "6379:6379"));
    expect(privateOf()).toEqual(["6379:6379/tcp"]);
  });

  test.each(ROLLBACKS)("is private again after %s from 0.0.0.0", async (way) => {
    const { up, rollbacks, privateOf } = await databases();
    await up([db("", "6379:6379")]);
    await up([db("0.0.0.0:6379:6379", "6379:6379")]);
    expect(privateOf()).toEqual([]);
    await rollbacks[way]("shop_db");
    expect(privateOf()).toEqual(["6379:6379/tcp"]);
  });

  test("stays private under a new name", async () => {
    const { up, privateOf } = await databases();
    await up([db("", "6379:6379")]);
    await up([publishing("cache", {}, "6379:6379")]);
    expect(privateOf("shop_cache")).toEqual(["6379:6379/tcp"]);
  });

  test("takes the docker CLI's advised label, which keeps the other ports' addresses", async () => {
    const { up, docker, privateOf } = await databases();
    await up([db("127.0.0.2:81:80", "81:80")]);
    const ports = ["81:80", "9200:9200", ":9300"];
    const label = "127.0.0.2:81:80/tcp,0.0.0.0:9200:9200/tcp,0.0.0.0::9300/tcp";
    expect(JSON.stringify(await docker(db("", ...ports)))).toContain(`${BIND}=${label}"`);
    await docker(db(label, ...ports));
    expect(privateOf()).toEqual([]);
  });

  test("comes from a Swarm as it is, stays so, and is named in the status", async () => {
    const clients = await databases(PUBLIC);
    await imported(clients, db("", "6379:6379"));
    await clients.docker(db("", "6379:6379", "5432:5432"));
    expect(clients.privateOf()).toEqual(["5432:5432/tcp"]);
    expect(clients.notices(HOUR_MS)).toEqual([
      expect.stringMatching(/^shop_db publishes 6379:6379.tcp, the port of Redis, to everybody/),
    ]);
  });

  test("that was opened with off stays open, also under a new name", async () => {
    const { up, docker, privateOf } = await databases(PUBLIC);
    await docker(db("", "6379:6379"));
    await docker(db("off", "6379:6379"));
    await docker(db("", "6379:6379"));
    await up([publishing("cache", {}, "6379:6379", "5432:5432")]);
    expect(privateOf("shop_cache")).toEqual(["5432:5432/tcp"]);
  });

  test("is refused on a public node if the engine would choose its number", async () => {
    const { up } = await databases(PUBLIC);
    await expect(up([db("", ":6379:host")])).rejects.toThrow("publish it as 127.0.0.1::6379/tcp");
    await up([db("127.0.0.1::6379", ":6379:host")]);
    await up([publishing("cache", {}, "6379:6379:host")]);
  });

  test("is refused in host mode while a public node can't filter it", async () => {
    const { up, docker } = await databases(PUBLIC, "");
    const spec = db("", "6379:6379:host");
    await expect(up([spec])).rejects.toThrow(
      /the port of Redis.* as 127\.0\.0\.1:.* as 0\.0\.0\.0:/,
    );
    await expect(docker(spec)).rejects.toThrow(`the label ${BIND}=127.0.0.1:`);
  });
});
