/** The setting `network-encryption`. Turning it on also encrypts the networks that exist. */

import { isPlainByDefault } from "../../../shared/domain/network/encrypted.ts";
import { requirePeers } from "../../api/node-versions.ts";
import type { CliContext } from "../../context/context.ts";
import { changeSpec } from "./cluster-spec.ts";

export async function setEncryption(context: CliContext, Encrypted: boolean): Promise<void> {
  await requirePeers(context);
  const api = context.api();
  if (Encrypted && (await api.call("/networks")).some(isPlainByDefault)) {
    const { Networks } = await api.call("/skep/v1/network/encrypt", { method: "POST" });
    if (Networks.length > 0) context.note(`Encrypted ${Networks.join(", ")}. No task restarts.\n`);
    return;
  }
  const { Spec } = await api.call("/swarm");
  if (Encrypted === (Spec.NetworkDefaults?.Encrypted === true)) return;
  await changeSpec(context, () => ({ NetworkDefaults: { Encrypted } }));
  if (!Encrypted)
    context.note("Existing networks stay encrypted. New ones will not be encrypted.\n");
}
