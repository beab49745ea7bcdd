/** Creates a stack's networks. A deploy's change of one that exists takes effect, or is refused. */

import {
  isEncrypted,
  optsOutOfEncryption,
  withDefaultEncryption,
} from "../../../shared/domain/network/encrypted.ts";
import { isNodeLocal, nodeLocalId } from "../../../shared/domain/network/node-local.ts";
import type { Network } from "../../../shared/domain/objects.ts";
import type { NetworkSpec } from "../../../shared/domain/spec.ts";
import { holdsAddresses, isNetworkAttachment } from "../../../shared/domain/tasks/task-networks.ts";
import { refuse } from "../../../shared/util/document.ts";
import type { NetworkId } from "../../../shared/util/ids.ts";
import { isNodeLocalSpec, networkWarnings, parseNetworkSpec } from "../../control/network-rules.ts";
import { createNetwork } from "../../control/network-writes.ts";
import { onlyCluster } from "../../store/the-cluster.ts";
import type { ReadTx } from "../../store/types.ts";
import { NO_VIEWS } from "../../topics/duty-views.ts";
import { encrypt } from "../encryption/switch-driver.ts";
import { nameOf, ownObject } from "./members.ts";
import { fixedChanges, REDEPLOYED_NETWORKS, withChangeableFields } from "./network-changes.ts";
import type { StackWrite } from "./outcome.ts";
import { type Deploy, forEachObject } from "./parse-deploy.ts";

export function deployNetworks(write: StackWrite, deploy: Deploy): void {
  const { tx, stack, outcome } = write;
  const toEncrypt = forEachObject(write, deploy, "network", (document, name) => {
    const spec = parseNetworkSpec(document);
    const stored = ownObject(tx, "network", stack, name);
    if (stored !== undefined) return changeNetwork(write, stored, spec);
    addNetwork(write, spec);
    return [];
  }).flat();
  const [first] = toEncrypt;
  if (first === undefined) return;
  const views = deploy.isCheck || outcome.refusals.length > 0 ? NO_VIEWS : write.views;
  outcome.attempt("network", nameOf(first), () => encrypt(tx, views, toEncrypt));
}

/** For a rollback or a run, which leave a network that exists as it is. */
export function ensureNetwork(write: StackWrite, spec: NetworkSpec): void {
  const { tx, stack, outcome } = write;
  const name = spec.Name ?? "";
  const stored = ownObject(tx, "network", stack, name);
  if (stored === undefined) {
    addNetwork(write, spec);
    return;
  }
  outcome.note("none", "network", name, stored.id);
  const differs =
    fixedChanges(stored, spec).length > 0 ||
    withChangeableFields(stored.spec, spec) !== stored.spec ||
    (isEncrypted(spec) && !isEncrypted(stored.spec));
  if (differs) outcome.warn("network", name, ["it keeps its settings: only a deploy changes them"]);
  warnIfStaysEncrypted(write, stored, spec);
}

function addNetwork({ tx, outcome, hostNetworks, newId }: StackWrite, spec: NetworkSpec): void {
  const [name, fresh] = [spec.Name ?? "", newId()];
  const id = (isNodeLocalSpec(spec) ? nodeLocalId(fresh) : fresh) as NetworkId;
  outcome.warn("network", name, createNetwork(tx, id, spec, hostNetworks()));
  outcome.note("create", "network", name, id);
}

/** Returns the network if it must also be encrypted. */
function changeNetwork(
  write: StackWrite,
  stored: Network,
  wanted: NetworkSpec,
): readonly Network[] {
  const { tx, outcome } = write;
  write.review.note(REDEPLOYED_NETWORKS, { stack: write.stack, stored, wanted });
  warnIfStaysEncrypted(write, stored, wanted);
  const spec = withChangeableFields(stored.spec, wanted);
  if (stored.spec.Attachable && !spec.Attachable) refuseWhileAttached(tx, stored);
  const network = { ...stored, spec };
  if (spec !== stored.spec) {
    tx.update("network", network);
    if (!isNodeLocal(stored.id)) outcome.warn("network", nameOf(stored), networkWarnings(spec));
  }
  // A network that is older than the cluster's setting stays plain until somebody asks.
  const asked = optsOutOfEncryption(stored.spec) ? withDefault(tx, wanted) : wanted;
  const switches = !isNodeLocal(stored.id) && !isEncrypted(stored.spec) && isEncrypted(asked);
  const action = switches || spec !== stored.spec ? "update" : "none";
  outcome.note(action, "network", nameOf(stored), stored.id);
  return switches ? [tx.get("network", stored.id) ?? network] : [];
}

function withDefault(tx: ReadTx, spec: NetworkSpec): NetworkSpec {
  return withDefaultEncryption(spec, onlyCluster(tx).spec);
}

function warnIfStaysEncrypted(
  { tx, outcome }: StackWrite,
  stored: Network,
  spec: NetworkSpec,
): void {
  if (!isEncrypted(stored.spec) || isEncrypted(withDefault(tx, spec))) return;
  outcome.warn("network", nameOf(stored), [
    "it stays encrypted, also without the option encrypted",
  ]);
}

/** Such a container could not start again. */
function refuseWhileAttached(tx: ReadTx, { id }: Network): void {
  tx.each("task", (task) => {
    const isOn = task.networks.some(({ networkId }) => networkId === id);
    if (!isOn || !isNetworkAttachment(task) || !holdsAddresses(task)) return;
    const why = "a container that no service started is on the network";
    const next = "Disconnect it first, or keep attachable: true";
    refuse("Attachable", `false: ${why}. ${next}`, "FAILED_PRECONDITION");
  });
}
