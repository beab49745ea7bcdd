/** From a client's request to the spec that is stored, with a registry and nodes in memory. */

import { beforeEach, describe, expect, test, vi } from "vitest";
import { SKEPD } from "../../shared/domain/api/api-caller.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { Digest, NodeId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import type { KeptImage } from "./images-driver.ts";
import type { NameReport } from "./name-report.ts";
import type { ClusterNode } from "./nodes-driver.ts";
import { applySighting, type NameRecord, type Origin, type Sighting } from "./origin.ts";
import { wordOf } from "./resolution.ts";
import { Resolver } from "./resolve-driver.ts";
import { imageOfSpec } from "./service-image.ts";
import { type RegistryAccess, ServiceImages } from "./service-images-driver.ts";

const NAME = "registry.example/app:1";
const [V1, V2, V3] = ["1", "2", "3"].map((digit) => `sha256:${digit.repeat(64)}`) as [
  Digest,
  Digest,
  Digest,
];
const LOGIN = Buffer.from('{"username":"ci"}').toString("base64");
const CLI = "Docker-Client/28.5.2 (linux)";
const AMD64 = [{ Architecture: "amd64", OS: "linux" }];
const M2: ClusterNode = {
  ID: "m2" as NodeId,
  Spec: { Role: "manager", Labels: {} },
  Description: { Hostname: "m2" },
  Status: { State: "ready" },
};

/** One manager, whose engine has images with their digests as ids. */
class World {
  nowMs = 1_000;
  record: NameRecord = {};
  kept: KeptImage[] = [];
  isDiskFull = false;
  /** When another manager has built the image. */
  otherBuildMs: number | undefined;
  /** What the tag has been, the present image last. */
  pushed: Digest[] = [];
  isRegistryDown = false;
  isPodman = false;
  hasLeader = true;
  readonly questions: string[] = [];
  service: { image: string; sinceMs: number; credentials: string } | undefined;
  containerLabels = {};
  readonly names: ServiceImages;
  readonly resolver: Resolver;

  constructor() {
    const clock = { ...systemClock, now: () => this.nowMs++ };
    const { signal } = new AbortController();
    const common = { images: this, nodes: this, clock, signal };
    this.resolver = new Resolver({ ...common, logger: silentLogger });
    this.names = new ServiceImages({ ...common, resolver: this.resolver });
  }

  holds(id: Digest, origin: Origin, atMs = this.nowMs++): void {
    this.record = { ...this.record, image: { id, origin, atMs } };
  }

  runs(image: string, credentials = ""): void {
    this.service = { image, sinceMs: this.nowMs++, credentials };
  }

  async report(name: string): Promise<NameReport> {
    const builds = this.kept.flatMap(({ digest, namedMs }) =>
      namedMs?.[name] === undefined ? [] : [{ digest, host: "m1", atMs: namedMs[name] }],
    );
    const details = { digests: [this.record.image?.id ?? ""], mayBePushed: true };
    return { host: "m1", nowMs: this.nowMs, record: this.record, details, builds };
  }

  async noteSighting(_name: string, sighting: Sighting): Promise<void> {
    this.record = applySighting(this.record, sighting);
  }

  async publish(name: string, id: string | undefined): Promise<KeptImage> {
    if (this.isDiskFull) throw new Error("no space left on device");
    return this.keep({ digest: id as Digest, name, source: "m1" });
  }

  async keep(image: Omit<KeptImage, "keptMs">): Promise<KeptImage> {
    const kept = { ...image, keptMs: this.nowMs };
    this.kept.push(kept);
    return kept;
  }

  async has(image: string): Promise<boolean> {
    return this.kept.some(({ digest }) => image.endsWith(digest));
  }

  async progressOf() {
    return { bytes: 0, size: 0 };
  }

  async describe() {
    const attestation = { architecture: "unknown", os: "unknown" };
    return {
      mediaType: "",
      size: 1,
      platforms: [{ architecture: "amd64", os: "linux" }, attestation],
    };
  }

  async others({ role }: Readonly<Record<string, readonly string[]>>): Promise<ClusterNode[]> {
    if (!this.hasLeader) throw new ClusterError("UNAVAILABLE", "the swarm has no leader");
    return role?.[0] === "manager" && this.otherBuildMs !== undefined ? [M2] : [];
  }

  async ask(_node: NodeId, _method: string, target: string): Promise<unknown> {
    const record = { image: { id: V3, origin: "local", atMs: this.otherBuildMs } };
    return target.startsWith("/report")
      ? { nowMs: this.nowMs, record, builds: [] }
      : { digest: V3 };
  }

  async read(): Promise<undefined> {}

  async api<T>(target: string): Promise<T> {
    const { image, sinceMs, credentials } = this.service ?? expect.fail();
    if (target.endsWith("/registry-auth")) return { RegistryAuth: credentials } as T;
    if (target.endsWith("/history"))
      return [{ Image: image, CreatedAt: new Date(sinceMs).toISOString() }] as T;
    const TaskTemplate = {
      ContainerSpec: { Image: image, Labels: this.containerLabels },
      Placement: { Platforms: AMD64 },
    };
    return { ID: "app", Spec: { TaskTemplate } } as T;
  }

  registry(credentials: string): RegistryAccess {
    const ask: RegistryAccess["ask"] = async (image, given) => {
      this.questions.push(`${image} ${given}`.trim());
      if (this.isPodman) return { status: 404, value: {}, isUnsupported: true };
      if (this.isRegistryDown) return { status: 500, value: { message: "connection refused" } };
      if (given !== LOGIN) return { status: 500, value: { message: "no basic auth credentials" } };
      const digest = this.pushed.findLast((one) => !image.includes("@") || image.endsWith(one));
      if (digest === undefined) return { status: 404, value: { message: "manifest unknown" } };
      return { status: 200, value: { Descriptor: { digest } } };
    };
    return { credentials, ask };
  }

  async write(image: string, { query = "", userAgent = "curl/8", credentials = "" } = {}) {
    const document = { TaskTemplate: { ContainerSpec: { Image: image } } };
    const settled = await this.names.settle({
      caller: SKEPD,
      document,
      query: new URLSearchParams(query),
      userAgent,
      servicePath: this.service && "/services/app",
      registry: this.registry(credentials),
    });
    return { ...imageOfSpec(settled.document ?? document), warnings: settled.warnings.join("\n") };
  }

  /** As `docker stack deploy` does it. */
  async deploy(credentials: string, name = NAME) {
    const found = wordOf(await this.names.answer(name, this.registry(credentials)));
    const image = found.kind === "image" ? `${name}@${found.digest}` : name;
    return this.write(image, { userAgent: CLI, credentials });
  }
}

let world: World;
beforeEach(() => {
  world = new World();
});

const result = (digest: Digest, warnings: RegExp, name = NAME): object => ({
  image: `${name}@${digest}`,
  warnings: expect.stringMatching(warnings),
});

test.each([
  ["stays with the digest", V1, "stored"],
  ["changes with the digest", V2, "sent"],
])("the label of an image's id %s", async (_what, built, expected) => {
  world.runs(`${NAME}@${V1}`);
  world.containerLabels = { "skep.image-id": "stored" };
  world.holds(built, "built");
  const Labels = { "skep.image-id": "sent", own: "new" };
  const { document } = await world.names.settle({
    caller: SKEPD,
    document: { TaskTemplate: { ContainerSpec: { Image: NAME, Labels } } },
    query: new URLSearchParams("resolveImage=always"),
    userAgent: "",
    servicePath: "/services/app",
    registry: world.registry(""),
  });
  expect(document.TaskTemplate.ContainerSpec).toEqual({
    Image: `${NAME}@${built}`,
    Labels: { "skep.image-id": expected, own: "new" },
  });
});

describe("the service runs v2, the registry has v3, and the manager's tag is v1", () => {
  beforeEach(() => {
    world.holds(V1, "pulled");
    world.pushed = [V1, V2, V3];
  });

  test("a deploy without the login uses the service's own", async () => {
    world.runs(`${NAME}@${V2}`, LOGIN);
    expect(await world.deploy("")).toMatchObject(result(V3, /credentials that the service has/));
  });

  test("a refusal leaves the service its image and its platforms", async () => {
    world.runs(`${NAME}@${V2}`);
    const kept = { ...result(V2, /keeps the image.*no basic auth/), platforms: AMD64 };
    expect(await world.deploy("")).toEqual(kept);
  });

  test.each(["", "resolveImage=always", "rollback=none"])(
    "so does an outage, with ?%s",
    async (query) => {
      world.runs(`${NAME}@${V2}`, LOGIN);
      world.isRegistryDown = true;
      expect(await world.write(NAME, { query })).toMatchObject(result(V2, /connection refused/));
    },
  );

  test("a question that fails during an election leaves the service its image", async () => {
    world.runs(`${NAME}@${V2}`, LOGIN);
    world.hasLeader = false;
    expect(await world.deploy(LOGIN)).toMatchObject(result(V2, /keeps the image.*no leader/));
  });

  test("a manager that cannot ask registries leaves the tag to the nodes", async () => {
    world.runs(`${NAME}@${V2}`, LOGIN);
    world.isPodman = true;
    expect((await world.deploy("")).image).toBe(NAME);
  });

  test("a new service stays without a digest", async () => {
    expect(await world.deploy("")).toMatchObject({ image: NAME, warnings: "" });
  });

  test("the service's credentials go to no other repository", async () => {
    world.runs(`${NAME}@${V2}`, LOGIN);
    const { warnings } = await world.write("other.example/app:1", { query: "resolveImage=always" });
    expect([world.questions, warnings]).toEqual([
      ["other.example/app:1"],
      expect.stringContaining("no digest"),
    ]);
  });
});

describe("a build that was never seen pushed", () => {
  beforeEach(() => {
    world.pushed = [V1];
    world.holds(V2, "built");
  });

  test("runs until the registry's tag moves", async () => {
    expect(await world.deploy(LOGIN)).toMatchObject(result(V2, /has another one/));
    world.runs(`${NAME}@${V2}`);
    world.pushed.push(V3);
    expect(await world.deploy(LOGIN)).toMatchObject(result(V3, /not using/));
  });

  test("is outdated if the registry has it by digest, also for a later refusal", async () => {
    world.pushed.push(V2, V3);
    expect(await world.deploy(LOGIN)).toMatchObject(result(V3, /not using/));
    expect((await world.deploy("")).image).toBe(NAME);
  });

  test("stays the image after its engine has removed it", async () => {
    await world.deploy(LOGIN);
    const { image: _removed, ...rest } = world.record;
    world.record = rest;
    expect((await world.deploy(LOGIN)).image).toBe(`${NAME}@${V2}`);
  });

  test("does not give way to the registry's when it cannot be shared", async () => {
    world.isDiskFull = true;
    expect(await world.deploy(LOGIN)).toMatchObject({
      image: NAME,
      warnings: expect.stringContaining("no space left"),
    });
  });
});

describe("after an upgrade from 0.2.0, a service runs v2, which the managers keep", () => {
  beforeEach(() => {
    world.kept = [{ digest: V2, name: NAME, source: "m2", keptMs: 0 }];
  });

  test.each<Origin>(["local", "unknown"])(
    "a manager's older image of %s origin does not replace it",
    async (origin) => {
      world.holds(V1, origin);
      world.runs(`shop:7@${V2}`);
      expect(await world.deploy("", "shop:7")).toMatchObject(
        result(V2, /keeps.*docker tag/, "shop:7"),
      );
      world.holds(V1, "tagged");
      expect(await world.deploy("", "shop:7")).toMatchObject(result(V1, /^$/, "shop:7"));
    },
  );

  test("the registry's image replaces it only after a pull", async () => {
    world.holds(V2, "unknown");
    world.pushed = [V1];
    world.runs(`${NAME}@${V2}`);
    expect(await world.deploy(LOGIN)).toMatchObject(result(V2, /keeps.*docker pull/));
    world.holds(V1, "pulled");
    world.record = { ...world.record, pulledMs: world.nowMs };
    expect(await world.deploy(LOGIN)).toMatchObject(result(V1, /^$/));
  });

  test("the registry's image replaces it if it was pushed before", async () => {
    world.holds(V2, "unknown");
    world.pushed = [V2, V3];
    world.runs(`${NAME}@${V2}`);
    expect(await world.deploy(LOGIN)).toMatchObject(result(V3, /^$/));
  });

  test("a newer build on another manager replaces it", async () => {
    world.runs(`shop:7@${V2}`);
    world.otherBuildMs = world.nowMs;
    expect(await world.deploy("", "shop:7")).toMatchObject(result(V3, /^$/, "shop:7"));
  });
});

describe("who is given a digest", () => {
  const PINNED = `shop:7@${V1}`;

  test.each<[string, string, string | undefined, { query?: string; userAgent?: string }, string]>([
    ["a plain create", "shop:7", undefined, {}, PINNED],
    ["a plain update to another name", "shop:7", "shop:6", {}, PINNED],
    [
      "a plain update of another field",
      "docker.io/library/shop:7",
      "shop:7",
      {},
      "docker.io/library/shop:7",
    ],
    [
      "skep's --image with the same name",
      "shop:7",
      "shop:7",
      { query: "resolveImage=always" },
      PINNED,
    ],
    ["skep's --no-resolve-image", "shop:7", undefined, { query: "resolveImage=never" }, "shop:7"],
    ["docker's --no-resolve-image", "shop:7", `shop:7@${V2}`, { userAgent: CLI }, "shop:7"],
    [
      "an update by the docker CLI 29",
      "shop:7",
      "shop:6",
      { userAgent: CLI, query: "rollback=none" },
      PINNED,
    ],
    ["a rollback", "shop:7", "shop:6", { query: "rollback=previous" }, "shop:7"],
    ["a digest", `shop:7@${V2}`, PINNED, { query: "resolveImage=always" }, `shop:7@${V2}`],
    ["an id", V2, undefined, {}, V2],
    ["a process", "host:latest", undefined, { query: "resolveImage=always" }, "host:latest"],
  ])("%s", async (_name, image, running, client, expected) => {
    world.holds(V1, "built");
    if (running !== undefined) world.runs(running);
    expect(await world.write(image, client)).toMatchObject({ image: expected, warnings: "" });
    expect(world.questions).toEqual([]);
  });

  test.each([
    ["", []],
    ["resolveImage=always", AMD64],
    ["rollback=none", AMD64],
  ])("an image of the cluster with ?%s brings the platforms %j", async (query, platforms) => {
    world.holds(V1, "built");
    expect(await world.write("shop:7", { query })).toMatchObject({
      image: `shop:7@${V1}`,
      platforms,
    });
  });

  test("a registry's image is pinned only on request, as in Swarm", async () => {
    world.pushed = [V1];
    expect((await world.write(NAME, { credentials: LOGIN })).image).toBe(NAME);
    expect(world.questions).toEqual([]);
    const asked = { credentials: LOGIN, query: "resolveImage=always" };
    expect(await world.write(NAME, asked)).toMatchObject(result(V1, /^$/));
  });

  test("refuses another wish", async () => {
    const refused = world.write(NAME, { query: "resolveImage=yes" });
    await expect(refused).rejects.toThrow('resolveImage: "yes": expected always or never');
  });
});

describe("a deploy's build", () => {
  test("is shared by its id, and the name still means the later build", async () => {
    world.holds(V2, "built");
    const shared = await world.resolver.shareBuild({ Name: NAME, ID: V1 });
    expect(shared).toEqual({ Image: `${NAME}@${V1}`, Platforms: AMD64, Warnings: [] });
    expect((await world.deploy(LOGIN)).image).toBe(`${NAME}@${V2}`);
  });

  test("fails with the cause when the cluster cannot keep it", async () => {
    world.holds(V1, "built");
    world.isDiskFull = true;
    await expect(world.resolver.shareBuild({ Name: NAME, ID: V1 })).rejects.toThrow(
      "no space left",
    );
  });
});

test("asks a slow manager again before it leaves an unknown name to the nodes", async () => {
  world.otherBuildMs = 500;
  vi.spyOn(world, "ask").mockRejectedValueOnce(new Error("timed out"));
  expect((await world.deploy(LOGIN)).image).toBe(`${NAME}@${V3}`);
});
