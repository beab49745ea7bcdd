import { describe, expect, test } from "vitest";
import { convertWeb, running, saying } from "../testing.ts";

describe("devices", () => {
  const reserving = (...devices) => ({ deploy: { resources: { reservations: { devices } } } });

  test("a count gives each task GPUs of its own", () => {
    const { task, labels } = convertWeb(
      reserving({ driver: "nvidia", capabilities: ["gpu"], count: 2 }),
    );
    expect(task.Resources.Reservations.GenericResources).toEqual([
      { DiscreteResourceSpec: { Kind: "gpu", Value: 2 } },
    ]);
    expect(labels["skep.gpus"]).toBeUndefined();
  });

  test.each([
    [{ gpus: [{ count: -1 }] }, { "skep.gpus": "all" }],
    [reserving({ capabilities: ["gpu"], device_ids: ["0", "3"] }), { "skep.gpus": "0,3" }],
    [reserving({ driver: "cdi", device_ids: ["a.com/b=c"] }), { "skep.device": "a.com/b=c" }],
    [
      { devices: [{ source: "/dev/a", target: "/dev/a", permissions: "rwm" }, "/dev/b:/dev/c"] },
      { "skep.device": "/dev/a,/dev/b:/dev/c" },
    ],
  ])("%j are shared", (service, labels) => {
    expect(convertWeb(service).labels).toMatchObject(labels);
  });

  test("a device that no node has is named, unless the service has it already", () => {
    const devices = {
      paths: ["/dev/fuse"],
      unlistedFolders: [],
      missingPaths: [],
      cdi: [],
      runtimes: [],
    };
    const given = [{ devices: ["/dev/fuse", "/dev/ttyUSB0"] }, {}];
    const { labels, said } = convertWeb(...given, { cluster: { nodes: [{ devices }] } });
    expect([labels["skep.device"], said]).toEqual([
      "/dev/fuse",
      saying("^lost .*reports /dev/ttyUSB0"),
    ]);
    const { cluster } = running({ Labels: { "skep.device": "/dev/ttyUSB0" } });
    expect(convertWeb(...given, { cluster: { ...cluster, nodes: [{ devices }] } }).said).toEqual(
      [],
    );
  });

  test("a GPU that no node has is named, and no task waits for it", () => {
    const nodes = [{ architecture: "x86_64", hasGpu: false }];
    const { task, said } = convertWeb({ gpus: [{ count: 1 }] }, {}, { cluster: { nodes } });
    expect([task.Resources, said]).toEqual([
      undefined,
      saying("^lost services.web.gpus.0: no node"),
    ]);
  });
});
