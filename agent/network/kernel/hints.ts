/**
 * A reason for the node's probes to do more than they do at rest:
 *
 * - `devices`: a device, address or route of the host or of a container has changed.
 * - `filters`: another program has changed the firewall.
 * - `names`: the name server does not answer its agent.
 * - `routine`: a pass has checked everything, as it does where no monitor reports changes.
 */
type Hint = "devices" | "filters" | "names" | "routine";

/** Whoever notices a change adds its hint. The probes delete a hint when they act on it. */
export type Hints = Set<Hint>;
