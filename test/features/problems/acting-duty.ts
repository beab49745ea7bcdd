/** Runs the leader's duty that acts on sick nodes, with reports that the test writes. */
import { setMaxListeners } from "node:events";
import { onTestFinished } from "vitest";
import { PROBLEMS } from "../../../manager/features/problems/feature.ts";
import { PROBLEMS_VIEW } from "../../../manager/features/problems/source.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandTopics } from "../../lib/hand-topics.ts";

/** `elect` begins a new term, which knows no reports. */
export function startActingDuty(cluster) {
  const { store, clock, views } = cluster;
  let topics: HandTopics;
  let term = new AbortController();
  onTestFinished(() => term.abort());
  const elect = () => {
    term.abort();
    term = new AbortController();
    setMaxListeners(0, term.signal);
    topics = new HandTopics();
    views.publish(PROBLEMS_VIEW, cluster.manager("a"), term.signal);
    const ports = { store, clock, views, logger: silentLogger, topics: topics.leader };
    PROBLEMS.actingDuty(ports, term.signal);
    cluster.failOver();
  };
  elect();
  return { elect, topics: { of: (topic) => topics.of(topic) } };
}
