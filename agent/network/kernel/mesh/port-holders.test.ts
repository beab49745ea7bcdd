import { expect, test } from "vitest";
import { findHolders } from "./port-holders.ts";

const PORT = { protocol: "tcp", targetPort: 80, publishedPort: 3000, publishMode: "ingress" };
const everywhere = { ports: [PORT] };
const boundTo = (address) => ({ ports: [], boundPorts: [{ address, ports: [PORT] }] });
const labelled = (address) => ({ ports: [PORT], labels: { "skep.publish.address": address } });

test.each([
  ["stays open beside loopback", everywhere, ["127.0.0.1"], false, ["127.0.0.1"]],
  ["stays open beside a resolver", everywhere, ["127.0.0.53", "::1"], false, ["127.0.0.53", "::1"]],
  ["is taken by a listener on all addresses", everywhere, ["0.0.0.0"], true, []],
  ["is taken by a listener on the node's address", everywhere, ["192.0.2.1"], true, []],
  [
    "at 0.0.0.0 stays open beside loopback",
    boundTo("0.0.0.0"),
    ["127.0.0.1"],
    false,
    ["127.0.0.1"],
  ],
  ["at 127.0.0.1 is taken there", boundTo("127.0.0.1"), ["127.0.0.1"], true, []],
  ["at 127.0.0.1 by its label is taken there", labelled("127.0.0.1"), ["127.0.0.1"], true, []],
  ["at another address is not concerned", labelled("192.0.2.1"), ["127.0.0.1"], false, []],
])("a published port %s", (_, service, sockets, isTaken, kept) => {
  const listening = new Map([["3000/tcp", sockets]]);
  const { taken, onLoopback } = findHolders([{ labels: {}, ...service }], listening);
  expect(taken.size).toBe(Number(isTaken));
  expect(onLoopback).toEqual(kept.map((address) => ({ address, protocol: "tcp", port: 3000 })));
});
