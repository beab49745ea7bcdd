import { expect, test } from "vitest";
import { service } from "../../test/lib/objects.ts";
import { openPathsOf } from "./unreported.ts";

test.each([
  [{}, ["/data"]],
  [{ "skep.image-volumes": "keep" }, ["/data", "/tmp"]],
])("a restored service waits for a scratch VOLUME only if it keeps it: %j", (Labels, open) => {
  const imageVolumes = [{ image: "app", paths: ["/data", "/tmp"] }];
  expect(openPathsOf({ ...service("web", { Labels }), imageVolumes })).toEqual(open);
});
