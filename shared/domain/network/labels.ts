/** The labels of a service that managers send to each node on the service's networks. */

import { type IpNumber, parseIp } from "../../util/ip.ts";
import type { Unclear } from "../../util/typed-text.ts";
import { type Label, SWITCH } from "../labels/service-labels.ts";

export const STICKY_LABEL: Label = {
  name: "skep.lb.sticky",
  ...SWITCH,
  about:
    "With `on`, a client reaches the same task each time. A site does that [by a cookie](../guides/https.md#sticky-sessions).",
};

export const CLIENT_IP_LABEL: Label = {
  name: "skep.ingress.client-ip",
  ...SWITCH,
  about: "With `off`, tasks see a node's address instead of the client's.",
};

function respellAddress(text: string): string | Unclear {
  if (text.toLowerCase() === "localhost") return "127.0.0.1";
  const address = text.replace(/^\[(.*)\]$/, "$1").replace(/^([\d.]+)\/32$|\/128$/, "$1");
  if (parseIp(address) !== undefined) return address;
  if (/[,;\s]/.test(text)) return { problem: "this is a list: write one address" };
  if (/\/\d+$/.test(text)) return { problem: "this is a network: write one address in it" };
  return /^(?:[\d.]+|\[.*\]):\d+$/.test(text)
    ? { problem: "leave the port out: the label holds for all published ports" }
    : text;
}

export const ADDRESS_LABEL: Label<IpNumber> = {
  name: "skep.publish.address",
  expected: "an address of a host",
  examples: ["192.0.2.1"],
  parse: parseIp,
  respell: respellAddress,
  isProtection: true,
  about: "Published ports answer only on this address of a host.",
};

export const NETWORK_LABELS: readonly Label[] = [STICKY_LABEL, CLIENT_IP_LABEL, ADDRESS_LABEL];
