/** The labels of a service that managers send to each node on the service's networks. */
import { type Label, SWITCH } from "../domain/service-labels.ts";
import { parseIp } from "../ip.ts";

export const STICKY_LABEL: Label = {
  name: "skep.lb.sticky",
  ...SWITCH,
  about: "With `on`, a client reaches the same task each time.",
};

export const CLIENT_IP_LABEL: Label = {
  name: "skep.ingress.client-ip",
  ...SWITCH,
  about: "With `off`, tasks see a node's address instead of the client's.",
};

export const ADDRESS_LABEL: Label = {
  name: "skep.publish.address",
  expected: "an address of a host",
  examples: ["192.0.2.1"],
  parse: parseIp,
  about: "Published ports answer only on this address of a host.",
};

export const NETWORK_LABELS: readonly Label[] = [STICKY_LABEL, CLIENT_IP_LABEL, ADDRESS_LABEL];
