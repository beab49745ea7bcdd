/** Walks every route that a limited caller can read, and looks for a trace of another stack. */
import { expect, test } from "vitest";
import { routesOf } from "../../../gateway/router.ts";
import { NODE_ID } from "../../../gateway/testing/gateway.ts";
import { FEATURES } from "../../../process/features.ts";
import { LIVE_ROUTES } from "../../live/live-server.ts";
import { START_MS, teamsForTest } from "./testing.ts";

const RANGE = `from=${START_MS}&to=${START_MS + 60_000}`;
const filters = (given) => `filters=${encodeURIComponent(JSON.stringify(given))}`;

/** Each function gets one stack's names and ids, and returns what stands for `:id` and the query. */
const REQUESTS = {
  "/_ping": () => [""],
  "/version": () => [""],
  "/nodes": () => [""],
  "/nodes/:id": () => [NODE_ID],
  "/events": () => [`?since=1&until=${START_MS / 1000 + 6}`],
  "/services": ({ stack }) => ["?status=1", `?${filters({ name: [`${stack}_w`] })}`],
  "/services/:id": ({ stack, web }) => [`${stack}_web`, web, web.slice(0, 9)],
  "/services/:id/logs": ({ web }) => [`${web}?stdout=1`],
  "/tasks": ({ web }) => [
    "",
    `?${filters({ node: [NODE_ID] })}`,
    `?${filters({ service: [web] })}`,
  ],
  "/tasks/:id": ({ web }) => [`task${web}`, `task${web.slice(0, 9)}`],
  "/tasks/:id/logs": ({ web }) => [`task${web}?stdout=1`],
  "/networks": () => [""],
  "/networks/:id": ({ stack }) => [`${stack}_default?verbose=1`, "ingress?verbose=1"],
  "/secrets": () => [""],
  "/secrets/:id": ({ stack }) => [`${stack}_key`],
  "/configs": () => [""],
  "/configs/:id": ({ stack }) => [`${stack}_conf`],
  "/skep/v1/access/self": () => [""],
  "/skep/v1/access/tasks/:id": ({ stack }) => [`${stack}_web.1`],
  "/skep/v1/audit": ({ stack }) => ["", `?stack=${stack}`],
  "/skep/v1/configs/:id/history": ({ stack }) => [`${stack}_conf`],
  "/skep/v1/secrets/:id/history": ({ stack }) => [`${stack}_key`],
  "/skep/v1/command-start": () => [""],
  "/skep/v1/disks": () => [""],
  "/skep/v1/evidence": () => [""],
  "/skep/v1/http": () => [""],
  "/skep/v1/http/addresses": () => [""],
  "/skep/v1/indispensable-nodes": () => [""],
  "/skep/v1/live": () => [""],
  "/skep/v1/live/activity": ({ web }) => [`?service=${web}&${RANGE}`],
  "/skep/v1/live/at": () => [500, 2_000, 7_000].map((ms) => `?time=${START_MS + ms}`),
  "/skep/v1/live/timeline": () => [`?${RANGE}`],
  "/skep/v1/live/usage": ({ web }) =>
    ["by=service", `service=${web}`, `tasks=${web}`, "tasks="].map((of) => `?${of}&${RANGE}`),
  "/skep/v1/http/logs": ({ stack, web }) => ["", `?name=${stack}`, `?name=${web}`],
  "/skep/v1/logs": ({ stack, web }) => [`?name=${stack}`, `?name=${stack}_web`, `?name=${web}`],
  "/skep/v1/nodes/:id/evidence": () => [NODE_ID],
  "/skep/v1/nodes/:id/loss": () => [NODE_ID],
  "/skep/v1/managers": () => [""],
  "/skep/v1/page/:file": () => ["index.html"],
  "/skep/v1/plans/:id": ({ plan }) => [plan],
  "/skep/v1/plans/:id/docker/*": ({ plan }) => [plan],
  "/skep/v1/previews": () => [""],
  "/skep/v1/problems": () => ["", "?indispensable=1"],
  "/skep/v1/scale": () => [""],
  "/skep/v1/scale/:id": ({ stack }) => [`${stack}_web`],
  "/skep/v1/schedules": () => [""],
  "/skep/v1/schedules/:id": ({ stack }) => [`${stack}_job`],
  "/skep/v1/services/:id/difference": ({ web }) => [`${web}?to=1`],
  "/skep/v1/services/:id/history": ({ web }) => [web],
  "/skep/v1/services/:id/settings": ({ stack }) => [`${stack}_db`],
  "/skep/v1/stacks": () => [""],
  "/skep/v1/stacks/:id/change": ({ stack }) => [stack],
  "/skep/v1/stacks/:id/difference": ({ stack }) => [`${stack}?from=1&to=2`],
  "/skep/v1/stacks/:id/difference/whole": ({ stack }) => [`${stack}?from=1&to=2`],
  "/skep/v1/stacks/:id/history": ({ stack }) => [stack],
  "/skep/v1/stacks/:id/images": ({ stack }) => [`${stack}?version=1`],
  "/skep/v1/stacks/:id/rollback": ({ stack }) => [stack],
  "/skep/v1/stacks/:id/variables": ({ stack }) => [stack],
  "/skep/v1/stacks/:id/variables/values": ({ stack }) => [stack],
  "/skep/v1/top": () => ["", "?by=task", "?by=node"],
  "/skep/v1/trace/:id": ({ stack }) => [`${stack}_web`],
  "/skep/v1/uploads": ({ stack }) => ["", `?stack=${stack}`],
  "/skep/v1/usage": ({ web }) => [`?task=task${web}`],
  "/skep/v1/volume-copies": ({ stack }) => ["?refresh=1", `?volume=${stack}_data`],
  "/skep/v1/volume-copies/:id/deletion": ({ stack }) => [`copy-${stack}`],
  "/skep/v1/volume-moves": () => [""],
  "/skep/v1/volume-moves/:id": ({ stack }) => [`move-${stack}`],
  "/skep/v1/volumes": ({ stack }) => ["", `?service=${stack}_db`],
  "/skep/v1/volumes/:id/size": ({ stack }) => [`${stack}_data`],
  "/skep/v1/volumes/backup": ({ stack }) => [`?name=${stack}_data&run=r`],
  "/skep/v1/volumes/extract": ({ stack }) => [`?name=${stack}_data&id=${"5".repeat(64)}&path=.`],
  "/skep/v1/why/:name": ({ stack, web }) => [`${stack}_db`, `${stack}_web.1`, `task${web}`],
};

function urlsOf(path, about) {
  return REQUESTS[path](about).map((text) => {
    const [id, query] = text.split("?");
    return path.replace(/:\w+/, id).replace("*", "services") + (query ? `?${query}` : "");
  });
}

test("has a request for every route that a limited caller can read", () => {
  const readable = [...routesOf(FEATURES), ...LIVE_ROUTES].filter(
    ({ method, access }) => method === "GET" && access !== "admin",
  );
  expect(Object.keys(REQUESTS).sort()).toEqual(readable.map(({ path }) => path).sort());
});

test("no answer tells a team of another stack", { timeout: 120_000 }, async () => {
  const { all, named, ask, ok } = await teamsForTest();
  const aboutStack = async (stack) => ({
    stack,
    web: named("service", `${stack}_web`).id,
    plan: (await ok(stack, "POST", "/skep/v1/plans")).ID,
  });
  const own = await aboutStack("shop");
  const others = [await aboutStack("shop_x"), await aboutStack("boss")];
  const ghost = { stack: "ghost", web: "g".repeat(25), plan: "p".repeat(25) };
  const foreignIds = ["service", "network", "secret", "config"]
    .flatMap(all)
    .flatMap(({ id, spec }) => (/^(shop_x|boss)_/.test(spec.Name) ? id : []));
  const trace = new RegExp(["shop.x", "boss", "SWMTKN", ...foreignIds].join("|"));
  /** Returns the answers without what only repeats the request, and without times. */
  const answersAbout = async (path, about) => {
    const texts = [];
    for (const url of urlsOf(path, about)) {
      const { status, text } = await ask("shop", "GET", url);
      const asked = [about.web, about.web.slice(0, 9), about.plan, about.stack];
      const plain = asked.reduce((rest, word) => rest.replaceAll(word, "X"), text);
      texts.push(`${status} ${plain.replace(/\d{13}/g, "TIME")}`);
    }
    return texts;
  };
  const telling = [];
  for (const path of Object.keys(REQUESTS)) {
    for (const url of urlsOf(path, own)) {
      const { status, text } = await ask("shop", "GET", url);
      expect.soft(status, `${url}: ${text}`).toBe(200);
      expect.soft(text, url).not.toMatch(trace);
      if (trace.test((await ask("boss", "GET", url)).text)) telling.push(path);
    }
    if (urlsOf(path, own).join() === urlsOf(path, ghost).join()) continue;
    const missing = await answersAbout(path, ghost);
    for (const other of others) expect.soft(await answersAbout(path, other), path).toEqual(missing);
  }
  // The same requests do show the other stacks to an admin.
  const lists = [
    "/events",
    "/tasks",
    "/skep/v1/disks",
    "/skep/v1/http",
    "/skep/v1/http/logs",
    "/skep/v1/volume-copies",
  ];
  const live = ["", "/at", "/timeline", "/usage"].map((path) => `/skep/v1/live${path}`);
  expect(telling).toEqual(
    expect.arrayContaining([...lists, ...live, "/skep/v1/problems", "/skep/v1/nodes/:id/loss"]),
  );

  const Declared = ["shop_data", "shop_x_data", "boss_data"];
  const volumesOf = (stack) => ok("shop", "POST", `/skep/v1/stacks/${stack}/volumes`, { Declared });
  expect((await volumesOf("shop")).Volumes.map(({ Name }) => Name)).toEqual([
    "shop_data",
    "shop_data-old",
  ]);
  expect(await volumesOf("boss")).toEqual(await volumesOf("ghost"));
});
