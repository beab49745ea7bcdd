/** Tells commands whether they run under a login below admin, which reaches no engine. */
import { SELF_PATH } from "../../shared/features/access/api.ts";
import type { CliContext } from "../context/context.ts";

export async function isLimited({ api }: CliContext): Promise<boolean> {
  const self = await api().find(SELF_PATH);
  return (self?.Role ?? "admin") !== "admin";
}

/**
 * For a command that only leaves out a request, and asks beside another one. Logins use TLS, so no
 * other connection is asked. The other request reports a failure.
 */
export async function isKnownLimited(context: CliContext): Promise<boolean> {
  return (
    context.api().target.address.kind === "tls" && (await isLimited(context).catch(() => false))
  );
}
