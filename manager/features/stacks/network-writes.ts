/** Creates a stack's networks. A network that exists stays as it is, because tasks are on it. */

import { withDefaultEncryption } from "../../../shared/domain/network/encrypted.ts";
import { nodeLocalId } from "../../../shared/domain/network/node-local.ts";
import { NETWORK_SPEC, type NetworkSpec } from "../../../shared/domain/spec.ts";
import { differences } from "../../../shared/domain/specs/same-spec.ts";
import type { NetworkId } from "../../../shared/util/ids.ts";
import { advising, bareCmd } from "../../../shared/util/sentence.ts";
import { isNodeLocalSpec } from "../../control/network-rules.ts";
import { createNetwork } from "../../control/network-writes.ts";
import { onlyCluster } from "../../store/the-cluster.ts";
import { ownObject } from "./members.ts";
import type { StackWrite } from "./outcome.ts";

export function ensureNetwork(write: StackWrite, spec: NetworkSpec): void {
  const { tx, stack, outcome, hostNetworks } = write;
  const name = spec.Name ?? "";
  const stored = ownObject(tx, "network", stack, name);
  if (stored === undefined) {
    const fresh = write.newId();
    const id = (isNodeLocalSpec(spec) ? nodeLocalId(fresh) : fresh) as NetworkId;
    outcome.warn("network", name, createNetwork(tx, id, spec, hostNetworks()));
    outcome.note("create", "network", name, id);
    return;
  }
  outcome.note("none", "network", name, stored.id);
  const wanted = withDefaultEncryption(spec, onlyCluster(tx).spec);
  const fields = differences(withDefaults(stored.spec), withDefaults(wanted), NETWORK_SPEC);
  if (fields.length === 0) return;
  const fact = `the network stays as it is, although the deploy differs in ${fields.join(", ")}`;
  const next = advising`To change it, run ${bareCmd`skep stack rm ${stack}`} and deploy again`;
  outcome.warn("network", name, [advising`${fact}. ${next}`]);
}

function withDefaults(spec: NetworkSpec): NetworkSpec {
  return { EnableIPv4: true, ...spec, IPAM: { ...spec.IPAM, Driver: "default" } };
}
