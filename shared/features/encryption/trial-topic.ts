/** Before a network is encrypted in place, the leader has the nodes try the tunnels between them. */
import type { Topic } from "../../domain/topic.ts";
import { conform, list, object, refuse, show, string } from "../../util/document.ts";
import type { NodeId } from "../../util/ids.ts";

export interface TrialPeer {
  readonly nodeId: NodeId;
  readonly networkHost: string;
  readonly addr: string;
  /**
   * The WireGuard keys in base64, and their ports. During a rotation there are two, because the
   * managers learn only later that the node has switched to its next key.
   */
  readonly keys: readonly { readonly key: string; readonly port: number }[];
}

export interface TrialOrder {
  readonly peers: readonly TrialPeer[];
  /** Nodes that are down. They can't switch, so their containers must not be running. */
  readonly absent: readonly NodeId[];
  /** The MTUs that containers will keep. 0 stands for that of a plain network without the option. */
  readonly mtus: readonly number[];
}

/** `closed`: nothing gets through the tunnel. `running`: an absent node's networks still answer. */
const LOSSES = ["closed", "large-packets", "running"] as const;

/** A peer that this node reaches today, and would not reach after the switch. */
export interface LostPeer {
  readonly nodeId: NodeId;
  readonly loss: (typeof LOSSES)[number];
}

export interface TrialReport {
  readonly lost: readonly LostPeer[];
  /** Why the node could not try. */
  readonly error?: string;
}

/** A node begins no probe after this time. The leader's answer must fit into a request's 20 s. */
export const TRIAL_MS = 9_000;
export const MAX_LOST_PEERS = 20;

const REPORT = object({ lost: list(object({ nodeId: string, loss: string })), error: string });

export const TUNNEL_TRIALS: Topic<TrialOrder, TrialReport> = {
  name: "tunnel-trials",
  parseReport(document) {
    const { lost = [], error } = conform(document, REPORT, "");
    const peers = lost.slice(0, MAX_LOST_PEERS).map(({ nodeId = "", loss }) => ({
      nodeId: nodeId as NodeId,
      loss:
        LOSSES.find((known) => known === loss) ??
        refuse("loss", `${show(loss)}: expected one of ${LOSSES.join(", ")}`),
    }));
    return { lost: peers, ...(error !== undefined && { error }) };
  },
  maxReports: 100,
};
