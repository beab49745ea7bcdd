import { expect, test } from "vitest";
import { tunnelAddress } from "../../network/tunnel/tunnel-address.ts";
import { runTrial } from "./trial-driver.ts";

const [OLD, NEXT] = [1, 2].map((byte) => Buffer.alloc(32, byte).toString("base64"));

/** The peer is this machine's loopback. In the tunnel, it answers only at the address of `inUse`. */
function lossesIf(inUse: string | undefined) {
  let nowMs = 0;
  const tunnels = {
    run: async () => ({ code: 0 }),
    async must(_program, _args, _signal, input: string) {
      nowMs += 1_000;
      const isAnswered = ({ address }) => inUse !== undefined && address === tunnelAddress(inUse);
      return JSON.stringify(JSON.parse(input).map((one) => (isAnswered(one) ? 1 : null)));
    },
  };
  const kernel = {
    lastPass: {
      facts: { underlay: { mtu: 1500, address: "127.0.0.1" } },
      inForce: { overlays: [] },
    },
    namespace: {},
    tryTunnels: async () => tunnels,
  };
  const keys = [OLD, NEXT].map((key, slot) => ({ key, port: 7946 + slot }));
  const peers = [{ nodeId: "b", networkHost: "b/1", addr: "127.0.0.1", keys }];
  const node = { kernel, model: { peer: () => undefined }, clock: { now: () => nowMs } };
  return runTrial(node, { peers, absent: [], mtus: [] }, AbortSignal.timeout(20_000));
}

test.for([OLD, NEXT])("a peer that rotates its key may answer with either (%#)", async (key) => {
  expect(await lossesIf(key)).toEqual([]);
});

test("a peer that answers with neither key has a closed port", async () => {
  expect(await lossesIf(undefined)).toEqual([{ nodeId: "b", loss: "closed" }]);
});
