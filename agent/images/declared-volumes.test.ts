import { expect, test } from "vitest";
import { ContentStore } from "../../shared/node/images/content-store.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { engine } from "../engine/testing.ts";
import { DeclaredVolumes } from "./declared-volumes-driver.ts";

test.each([
  ["with a VOLUME", { Os: "linux", Config: { Volumes: { "/data": {} } } }, ["/data"]],
  ["without a VOLUME", { Os: "linux", Config: {} }, []],
  ["that the engine can't describe", { Os: "", Config: {} }, undefined],
])("reads the volumes of an image %s", async (_name, inspected, expected) => {
  const client = await engine((_request, response) => response.end(JSON.stringify(inspected)));
  const declared = new DeclaredVolumes({ store: new ContentStore(tempFolder()) });
  declared.follow(client, Date.now);
  expect(await declared.read("shop", undefined, new AbortController().signal)).toEqual(expected);
});
