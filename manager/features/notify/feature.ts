/** Sends the cluster's problems, their ends and its deploys to webhooks, and calls heartbeats. */

import { join } from "node:path";
import { abortWith } from "../../../shared/node/abort-with.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { seldom } from "../../checks/finding.ts";
import { RAFT_DIR } from "../../raft/log/raft-folders.ts";
import { addReceiver, noteTest, removeReceiver } from "./actions.ts";
import { ping, post } from "./adapters/post.ts";
import { startHeartbeats } from "./heartbeat-loop.ts";
import { ATTEMPT_COUNTS, AttemptCounts, notifyMetrics } from "./metrics.ts";
import { startNotifying } from "./notify-loop.ts";
import { receiverFindings } from "./problems.ts";
import { type QuorumPorts, watchQuorum } from "./quorum-loop.ts";
import { NOTIFY_ROUTES } from "./routes.ts";

export const NOTIFY: ManagerFeature = {
  problemChecks: [seldom(receiverFindings)],
  standingDuty: (given, signal) => {
    const { stateDir, clock, views, consensus, problems } = given;
    const ports: QuorumPorts = {
      ...given,
      counts: new AttemptCounts(),
      post: (receiver, message, ended) => post(receiver, message, clock, ended),
      file: join(stateDir, RAFT_DIR, "notifications.json"),
    };
    views.publish(ATTEMPT_COUNTS, ports.counts, signal);
    void watchQuorum(ports, signal);
    const lead = (leadership = consensus.leadership()): void => {
      if (!leadership) return;
      const end = new AbortController();
      abortWith(end, [leadership.signal, signal]);
      startNotifying(ports, problems, end.signal);
      startHeartbeats({ ...ports, ping: (one, ended) => ping(one, clock, ended) }, end.signal);
    };
    signal.addEventListener("abort", consensus.onLeadership(lead).close, { once: true });
    lead();
  },
  routes: NOTIFY_ROUTES,
  clusterActions: {
    "add-receiver": addReceiver,
    "remove-receiver": removeReceiver,
    "note-receiver-test": noteTest,
  },
  metrics: notifyMetrics,
};
