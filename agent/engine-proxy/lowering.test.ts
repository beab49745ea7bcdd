import { describe, expect, it } from "vitest";
import {
  buildPruneQuery,
  lowerContainerCreate,
  loweredTarget,
  planVolumePrune,
  sparingOldCopies,
} from "./lowering.ts";

const OLD = { major: 1, minor: 41 };
const NEW = { major: 1, minor: 47 };

describe("the version in the path", () => {
  it.each([
    [{ major: 1, minor: 50 }, "/v1.41/containers/json?all=1"],
    [{ major: 1, minor: 30 }, "/v1.30/containers/json?all=1"],
    [undefined, "/containers/json?all=1"],
  ])("%j", (asked, expected) => {
    expect(loweredTarget(asked, "/containers/json", "?all=1", OLD)).toBe(expected);
  });
});

describe("volume prune", () => {
  const query = (filters: object): URLSearchParams =>
    new URLSearchParams({ filters: JSON.stringify(filters) });

  it("never deletes named volumes that the client wants to keep", () => {
    const anonymous = (filters: object): object => ({
      kind: "anonymous",
      filters: new Map(Object.entries(filters)),
    });
    expect(planVolumePrune(NEW, OLD, query({ label: ["a"], "label!": { b: true } }))).toEqual(
      anonymous({ label: ["a"], "label!": ["b"] }),
    );
    const none = anonymous({});
    expect(planVolumePrune(NEW, OLD, new URLSearchParams())).toEqual(none);
    expect(planVolumePrune(NEW, NEW, new URLSearchParams(), true)).toEqual(none);
    expect(planVolumePrune(NEW, OLD, query({ all: ["false"] }))).toEqual(none);
  });

  it.each([
    [{ until: ["24h"] }, "invalid filter 'until'"],
    [{ all: ["maybe"] }, 'all: "maybe": expected true or false'],
    [{ all: ["true", "false"] }, "expected one value"],
  ])("refuses %j instead of deleting without it", (filters, message) => {
    expect(() => planVolumePrune(NEW, OLD, query(filters))).toThrow(message);
  });

  it("spares old copies, but does not weaken the client's own `label!`", () => {
    const filters = new URLSearchParams(sparingOldCopies(`?${query({ all: ["1"] })}`)).get(
      "filters",
    );
    expect(filters).toBe('{"all":["1"],"label!":["skep.old-copy-of"]}');
    const own = `?${query({ "label!": ["keep"] })}`;
    expect(sparingOldCopies(own)).toBe(own);
  });

  it("drops the filter that the old engine does not know", () => {
    const plan = planVolumePrune(NEW, OLD, query({ all: ["1"], label: ["a"] }));
    const asked = plan.kind === "engine" ? plan.query : "";
    expect(new URLSearchParams(asked).get("filters")).toBe('{"label":["a"]}');
  });

  it.each([
    ["an old client", OLD, OLD],
    ["a new engine", NEW, NEW],
    ["no version", undefined, OLD],
  ])("is unchanged for %s", (_name, asked, engine) => {
    const plan = planVolumePrune(asked, engine, query({}));
    expect(plan).toEqual({ kind: "engine", query: undefined });
  });
});

describe("build prune", () => {
  it("renames reserved-space to keep-storage for an old engine", () => {
    const query = new URLSearchParams({ "reserved-space": "5", all: "1" });
    const lowered = new URLSearchParams(buildPruneQuery(OLD, query));
    expect(Object.fromEntries(lowered)).toEqual({ "keep-storage": "5", all: "1" });
    expect(buildPruneQuery({ major: 1, minor: 48 }, query)).toBeUndefined();
  });
});

describe("container create", () => {
  const document = {
    Image: "a",
    HostConfig: { NetworkMode: "two" },
    NetworkingConfig: {
      EndpointsConfig: { one: { Aliases: ["x"] }, two: { MacAddress: "02:42:00:00:00:01" } },
    },
  };

  it("creates the container on one network and connects the others afterwards", () => {
    const { document: lowered, connect } = lowerContainerCreate(document, OLD);
    expect(lowered).toEqual({
      ...document,
      MacAddress: "02:42:00:00:00:01",
      NetworkingConfig: { EndpointsConfig: { two: { MacAddress: "02:42:00:00:00:01" } } },
    });
    expect(connect).toEqual([{ network: "one", endpoint: { Aliases: ["x"] } }]);
  });

  it("is unchanged for a newer engine, and without networks", () => {
    expect(lowerContainerCreate(document, NEW).document).toBe(document);
    expect(lowerContainerCreate({ Image: "a" }, OLD)).toEqual({
      document: { Image: "a" },
      connect: [],
    });
  });
});
