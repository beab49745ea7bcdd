import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { createServer as createTcpServer } from "node:net";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { MANAGERS_HEADER, MANAGERS_PATH } from "../../shared/features/access/api.ts";
import { certifyPort, createAccessCa } from "../../shared/node/access-ca.ts";
import { createSigningRequest } from "../../shared/node/pki.ts";
import { endTunnelsAfterTest } from "../../test/lib/end-tunnels.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { ApiClient, targetFrom } from "./api-client.ts";
import { contextMeta, readContext, writeContext } from "./docker-context.ts";
import { checkManager, Failover } from "./failover-driver.ts";
import { updateKnownClusters } from "./known-clusters.ts";
import { candidatesOf, readManagers, writeManagers } from "./known-managers.ts";

/** Leads to the socket HOST.sock beside it. A host without one is off, and never answers. */
const SSH = `#!${process.execPath}
const { appendFileSync, existsSync } = require("node:fs");
const { connect, createServer } = require("node:net");
const args = process.argv.slice(2);
if (args.includes("-G")) process.exit();
appendFileSync(__dirname + "/logins", args.join(" ") + "\\n");
const remote = __dirname + "/" + args.at(-2).split("@")[1] + ".sock";
process.stdin.on("end", () => process.exit()).resume();
if (existsSync(remote)) {
  createServer((socket) => {
    const far = connect(remote).on("error", () => socket.destroy());
    socket.on("error", () => {}).pipe(far).pipe(socket);
  }).listen(args[args.indexOf("-L") + 1].split(":")[0], () => console.log("open"));
}
`;
const ssh = (host) => `ssh://root@${host}/run/skep/skep.sock`;
const managers = (...names) => names.map((ID) => ({ ID, Node: ID, Address: ID, Names: [] }));
const POST = { method: "POST", body: {} } as const;

let [folder, env, notes, seen] = ["", {}, [], []];

beforeEach(endTunnelsAfterTest);

beforeEach(() => {
  folder = tempFolder();
  [env, notes, seen] = [{ XDG_CONFIG_HOME: folder }, [], []];
  writeFileSync(join(folder, "ssh"), SSH, { mode: 0o755 });
  vi.stubEnv("XDG_CONFIG_HOME", folder);
  vi.stubEnv("DOCKER_CONFIG", folder);
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
  return () => vi.unstubAllEnvs();
});

/** `state.does` is "answer", "freeze", "refuse" as a worker does, or "break" the connection. */
function managerAs(name, state, members = ["a", "b"]) {
  return ({ method, url, socket }, response) => {
    seen.push(`${name} ${method} ${url}`);
    if (state.does === "freeze") return;
    if (state.does === "break") return void socket.destroy();
    response.setHeader("content-type", "application/json");
    if (state.does === "refuse") return void response.writeHead(503).end('{"message":"a worker"}');
    const list = { Names: [], Managers: managers(...members) };
    const own = { name, Members: members.map((NodeID) => ({ NodeID })) };
    response.setHeader(MANAGERS_HEADER, members.join("-"));
    response.end(JSON.stringify(url === MANAGERS_PATH ? list : own));
  };
}

async function listen(server, ...at) {
  const sockets = [];
  server.on("connection", (socket) => sockets.push(socket));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server.listen(...at), "listening");
  return server;
}

function clientAt(host, more = {}) {
  const target = targetFrom(host, more.tls);
  const { signal } = new AbortController();
  const note = (line) => notes.push(line);
  const options = { name: "prod", host, signal, staysPut: false, note, ...more };
  return new ApiClient(target, {}, new Failover(target, options));
}

const writes = () => seen.filter((one) => one.includes("POST"));

describe("over ssh", { timeout: 60_000 }, () => {
  const context = { name: "prod", host: ssh("a") };
  const start = async (name, does = "answer", members = undefined) => {
    const state = { does };
    await listen(createServer(managerAs(name, state, members)), join(folder, `${name}.sock`));
    return state;
  };
  beforeEach(() => writeManagers(context, { nodes: managers("a", "b"), version: "a-b" }));

  test("a manager that answers gets the command's requests and no other", async () => {
    await start("a");
    const api = clientAt(ssh("a"));
    await api.target.tunnel();
    await api.call("/nodes");
    await api.call("/services/create", POST);
    expect(seen).toEqual(["a GET /nodes", "a POST /services/create"]);
  });

  test.each(["off", "freeze", "refuse", "break"])(
    "goes on when its manager is: %s",
    async (does) => {
      if (does !== "off") await start("a", does);
      await start("b");
      const api = clientAt(ssh("a"));
      const answers = await Promise.all([api.call("/services/create", POST), api.call("/nodes")]);
      expect(answers).toMatchObject([{ name: "b" }, { name: "b" }]);
      expect(writes()).toEqual(["b POST /services/create"]);
      expect(notes).toEqual([expect.stringContaining("`skep context update prod ssh://root@b`")]);
      const logins = readFileSync(join(folder, "logins"), "utf8");
      expect(logins).toMatch(/BatchMode=yes -o StrictHostKeyChecking=yes .* root@b /);
    },
  );

  test.each([
    ["off", ["a", "b"], "a"],
    ["off", ["b", "c"], "b"],
    ["refuse", ["b", "c"], "b"],
  ])("with its manager %s and the managers %j, the context leads to %s", async (does, all, end) => {
    await writeContext("prod", ssh("a"), process.env);
    if (does !== "off") await start("a", does);
    await start("b", "answer", all);
    await clientAt(ssh("a")).call("/nodes");
    await expect.poll(() => notes.length).toBe(end === "a" ? 1 : 2);
    const { host } = readContext("prod", process.env);
    expect(host).toBe(ssh(end));
    expect(readManagers({ name: "prod", host }).nodes.map(({ ID }) => ID)).toEqual(all);
  });

  test("keeps a context that the user has made for a machine", async () => {
    await writeContext("prod", ssh("a"), process.env);
    const meta = join(folder, "contexts/meta", readdirSync(join(folder, "contexts/meta"))[0]);
    writeFileSync(join(meta, "meta.json"), contextMeta("prod", ssh("a"), { Description: "" }));
    await writeManagers(context, { nodes: managers("b"), version: "b", hasLeft: true });
    await start("a", "refuse");
    await start("b", "answer", ["b"]);
    await clientAt(ssh("a")).call("/nodes");
    expect(notes).toEqual([expect.stringContaining("`skep context update prod ssh://root@b`")]);
    expect(readContext("prod", process.env).host).toBe(ssh("a"));
  });

  test("keeps a context that has got another address while the command ran", async () => {
    await writeManagers(context, { nodes: managers("b"), version: "b", hasLeft: true });
    await start("a", "refuse");
    await start("b", "answer", ["b"]);
    const api = clientAt(ssh("a"));
    await writeContext("prod", ssh("other"), process.env);
    await api.call("/nodes");
    expect(readContext("prod", process.env).host).toBe(ssh("other"));
  });

  test("repeats no write that was sent, and then reads elsewhere", async () => {
    const [a] = [await start("a"), await start("b")];
    const api = clientAt(ssh("a"));
    await api.target.tunnel();
    await api.call("/nodes");
    a.does = "break";
    await expect(api.call("/services/create", POST)).rejects.toMatchObject({ exitCode: 4 });
    expect(await api.call("/nodes")).toMatchObject({ name: "b" });
    expect(writes()).toEqual(["a POST /services/create"]);
  });

  test("after a build on one manager, no change goes to another", async () => {
    const [a] = [await start("a"), await start("b")];
    const api = clientAt(ssh("a"));
    await api.target.tunnel();
    await api.pin();
    a.does = "break";
    expect(await api.call("/nodes")).toMatchObject({ name: "b" });
    await expect(api.call("/deploy", POST)).rejects.toMatchObject({ exitCode: 4 });
    expect(writes()).toEqual(["a POST /deploy"]);
  });

  test.each([
    ["a build", (api) => api.pin(), "GET", "/images/skep-build:1/json"],
    ["a build's record", (api) => api.pin(), "GET", "/skep/v1/images/builds"],
    ["a plan", (api) => api.call("/skep/v1/plans", POST), "GET", "/skep/v1/plans/1"],
    ["a plan", (api) => api.call("/skep/v1/plans", POST), "DELETE", "/skep/v1/plans/1"],
    ["an exec session", (api) => api.call("/containers/web/exec", POST), "GET", "/exec/1/json"],
    ["an upload", (api) => api.call("/skep/v1/uploads/a", POST), "POST", "/skep/v1/uploads/a"],
  ])("%s stays with its manager while other reads go on: %#", async (_, begin, method, path) => {
    const [a] = [await start("a"), await start("b")];
    const api = clientAt(ssh("a"));
    await api.target.tunnel();
    await begin(api);
    a.does = "break";
    expect(await api.call("/nodes")).toMatchObject({ name: "b" });
    await expect(api.call(path, { method })).rejects.toMatchObject({ exitCode: 4 });
    a.does = "answer";
    expect(await api.call(path, { method })).toMatchObject({ name: "a" });
  });

  test("a plan waits for its silent manager", async () => {
    const answer = managerAs("a", { does: "answer" });
    let silenceMs = 0;
    const slowly = (request, response) => setTimeout(answer, silenceMs, request, response);
    await listen(createServer(slowly), join(folder, "a.sock"));
    await start("b");
    const api = clientAt(ssh("a"));
    await api.target.tunnel();
    await api.call("/skep/v1/plans", POST);
    silenceMs = 4_000;
    expect(await api.call("/skep/v1/plans/1")).toMatchObject({ name: "a" });
  });

  test("uses no manager of another cluster, and says why", async () => {
    await start("a", "break");
    await start("b", "answer", ["x"]);
    await expect(clientAt(ssh("a")).call("/deploy", POST)).rejects.toThrow(
      /\ncannot use ssh:\/\/root@b instead: its cluster has no manager that skep knows/,
    );
    expect(writes()).toEqual([]);
  });

  test("a slow request stays at its manager, also if the list is that of an earlier cluster", async () => {
    const answer = managerAs("a", { does: "answer" }, ["x"]);
    const slowly = (request, response) => {
      if (request.url !== "/nodes") answer(request, response);
      else setTimeout(answer, 3_500, request, response);
    };
    await listen(createServer(slowly), join(folder, "a.sock"));
    await start("b");
    const api = clientAt(ssh("a"));
    await api.target.tunnel();
    expect(await api.call("/nodes")).toMatchObject({ name: "a" });
    expect(notes).toEqual([]);
  });

  test("a context whose managers skep does not know is told another way to move", async () => {
    await start("b");
    const unknown = { name: "new", host: ssh("a") };
    await expect(
      checkManager(targetFrom(ssh("b")), unknown, new AbortController().signal),
    ).rejects.toThrow(/`docker context update new --docker '?host=ssh:\/\/root@b\/run\/skep/);
  });

  test("a command for one machine stays there", async () => {
    await start("a", "break");
    await start("b");
    await expect(clientAt(ssh("a"), { staysPut: true }).call("/info")).rejects.toThrow("root@a");
    expect(seen).toEqual(["a GET /info"]);
  });

  test("learns of a new manager from any answer", async () => {
    await start("a", "answer", ["a", "b", "c"]);
    await clientAt(ssh("a")).call("/nodes");
    await expect.poll(() => readManagers(context).version, { timeout: 20_000 }).toBe("a-b-c");
    await updateKnownClusters(env, () => ({ machines: { c: "admin@c.example:22" } }));
    expect(candidatesOf(context).hosts).toEqual([
      ssh("a"),
      ssh("b"),
      "ssh://admin@c.example:22/run/skep/skep.sock",
    ]);
  });

  test("a context with another address forgets the list, and falls back on what setup stored", async () => {
    const moved = { name: "prod", host: ssh("e") };
    expect(candidatesOf(moved)).toEqual({ hosts: [ssh("e")], ids: [] });
    const machines = { old: "root@e", e: "root@e", f: "root@f" };
    await updateKnownClusters(env, () => ({ machines }));
    expect(candidatesOf(moved)).toEqual({ hosts: [ssh("e"), ssh("f")], ids: ["e"] });
  });

  test("guesses a manager's login from the context's user and port", async () => {
    const own = { name: "prod", host: "ssh://ops@a:2222/s" };
    await writeManagers(own, { nodes: [{ ID: "x", Node: "b", Address: "fd00::2" }] });
    expect(candidatesOf(own).hosts.slice(1)).toEqual([
      "ssh://ops@b:2222/s",
      "ssh://ops@[fd00::2]:2222/s",
    ]);
  });
});

describe("with a login", { timeout: 60_000 }, () => {
  const hostOf = (server) => `tcp://127.0.0.1:${server.address().port}`;
  const start = async (name, ca, does = "answer") => {
    const { csrPem, keyPem: key } = await createSigningRequest();
    const cert = await certifyPort(ca, csrPem, ["127.0.0.1"], Date.now());
    const server = createTlsServer({ key, cert }, managerAs(name, { does }));
    return hostOf(await listen(server, 0, "127.0.0.1"));
  };
  const logIn = async (ca, host, ...logins) => {
    await writeManagers({ name: "prod", host }, { logins, version: "a-b" });
    return clientAt(host, { tls: { ca: ca.certPem, rejectUnauthorized: true } });
  };
  const newCa = () => createAccessCa(Date.now());

  test("a write goes to a manager of the same CA if its own shakes no hands", async () => {
    const ca = await newCa();
    const frozen = hostOf(await listen(createTcpServer(), 0, "127.0.0.1"));
    const api = await logIn(ca, frozen, await start("x", await newCa()), await start("b", ca));
    expect(await api.call("/deploy", POST)).toMatchObject({ name: "b" });
    expect(seen.filter((one) => !one.startsWith("b GET"))).toEqual(["b POST /deploy"]);
  });

  test("a write needs no probe, and is not repeated after the handshake", async () => {
    const ca = await newCa();
    const api = await logIn(ca, await start("a", ca, "break"), await start("b", ca));
    await expect(api.call("/deploy", POST)).rejects.toMatchObject({ exitCode: 4 });
    expect(seen).toEqual(["a POST /deploy"]);
  });
});
