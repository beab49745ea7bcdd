import { expect, test } from "vitest";
import { parseApiVersion } from "../../shared/domain/api/docker-api.ts";
import { adjustServiceDocument } from "./version-adjust.ts";

const spec = (ContainerSpec, Resources = {}) => ({ TaskTemplate: { ContainerSpec, Resources } });
const folder = (Source, BindOptions) => ({ Type: "bind", Source, Target: "/data", BindOptions });
const STORED = spec(
  {
    Mounts: [folder("/srv/pg", { CreateMountpoint: true })],
    Healthcheck: { Retries: 3, StartInterval: 1e9 },
    Privileges: { NoNewPrivileges: true },
    OomScoreAdj: -500,
  },
  { SwapBytes: 0 },
);
/** What the docker CLI 20.10 makes of `STORED`. */
const SENT_BACK = spec({
  Mounts: [folder("/srv/pg", {})],
  Healthcheck: { Retries: 3 },
  Privileges: {},
});

function update(document, version) {
  const body = adjustServiceDocument(
    Buffer.from(JSON.stringify(document)),
    parseApiVersion(version),
    STORED,
  );
  return JSON.parse(Buffer.from(body).toString());
}

test("an update keeps the fields that the client is too old to know", () => {
  expect(update(SENT_BACK, "1.41")).toEqual(STORED);
});

test("a client that knows a field can remove it", () => {
  expect(update(SENT_BACK, "1.52")).toEqual(SENT_BACK);
});

test("a field ends with its health check, and does not pass to another folder", () => {
  const { ContainerSpec } = update(spec({ Mounts: [folder("/mnt/pg", {})] }), "1.41").TaskTemplate;
  expect(ContainerSpec).toEqual({ Mounts: [folder("/mnt/pg", {})], OomScoreAdj: -500 });
});
