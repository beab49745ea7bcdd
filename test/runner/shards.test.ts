import { expect, test } from "vitest";
import { hasOwnNetworks } from "./shards.ts";

test.each([
  ['import { startHosts } from "../lib/hosts.ts";', true],
  ['import { System } from "../../lib/hosts/system.ts";', true],
  ['import { TestCluster } from "../lib/cluster.ts";', false],
])("%s: %s", (source, own) => expect(hasOwnNetworks(source)).toBe(own));
