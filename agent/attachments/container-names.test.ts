import { expect, test } from "vitest";
import { engineNetworkName } from "../../shared/domain/network/engine-names.ts";
import { containerNames } from "./container-names.ts";

const namesWhile = (Status: string): readonly string[] =>
  containerNames(
    {
      Id: "0123456789abcdef",
      Name: "/Box",
      Config: { Hostname: "inner" },
      State: { Status },
      NetworkSettings: {
        Networks: {
          [engineNetworkName("front")]: { Aliases: ["crate", "box", "no name"] },
          shop_default: { Aliases: ["elsewhere"] },
        },
      },
    },
    "front",
  );

test.each(["created", "running", "paused", "restarting"])("a %s container has names", (status) => {
  expect(namesWhile(status)).toEqual(["box", "crate", "0123456789ab", "inner"]);
});

test("a container that has ended has none", () => {
  expect(namesWhile("exited")).toEqual([]);
});
