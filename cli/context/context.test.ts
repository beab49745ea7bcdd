import { expect, test } from "vitest";
import { sheetText } from "../features/cluster-backups/sheet.ts";
import { addressed } from "../program/addressed.ts";
import { addressFrom } from "../program/advice-target.ts";
import { advisedRows, sayObject } from "./context.ts";

const address = addressFrom({ host: "ssh://b" }, { HOME: "/nonexistent" }, false);
const advise = (text) => addressed(text, address);
const BARE = "run `skep volume forget data`";
const ADDRESSED = "run `skep -H ssh://b volume forget data`";

test.each([
  [{}, ADDRESSED],
  [{ format: "{{.Error}}" }, `${BARE}\n`],
  [{ json: true }, `{\n    "Error": "${BARE}"\n}\n`],
])("an object with the options %j", (options, expected) => {
  const written = [];
  const context = { advise, write: (text) => written.push(text) };
  sayObject(context, { Error: BARE }, options, () => BARE);
  expect(written).toEqual([expected]);
});

test.each([
  [{}, ADDRESSED],
  [{ format: "table" }, ADDRESSED],
  [{ format: "json" }, BARE],
  [{ format: "table {{.State}}" }, BARE],
])("a table's cell with the options %j", (options, State) => {
  const rows = [{ Name: "skep up", State: BARE }];
  expect(advisedRows({ advise }, rows, "State", options)).toEqual([{ Name: "skep up", State }]);
});

test("a sheet asks its own cluster for the secrets, and recovers on a fresh machine", () => {
  const sheet = { Cluster: "b", ClusterID: "1", Place: "/srv", Secrets: {}, IsAutolocked: true };
  const text = sheetText(sheet, address);
  expect(text).toContain("`skep -H ssh://b backup sheet --with-secrets`");
  expect(text).toContain("`skep -H ssh://b unlock-key`");
  expect(text).toContain("\n  skep recover --repository /srv");
});
