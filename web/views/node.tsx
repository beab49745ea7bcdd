/** The view of one node: its state, its load, its tasks and what machine it is. */

import type { JSX } from "preact";
import type { LiveNode } from "../../shared/features/live/protocol.ts";
import { formatShortBytes } from "../../shared/util/size.ts";
import { link } from "../address-client.ts";
import { nodes, services, tasks, usageOf } from "../cluster.ts";
import { formatCount, formatShare } from "../format.ts";
import { nodeState, roleOf } from "../node-state.ts";
import { Badge } from "../parts/badge.tsx";
import { Card } from "../parts/card.tsx";
import { Sentences } from "../parts/command.tsx";
import { Empty } from "../parts/empty.tsx";
import { Stat, Stats } from "../parts/facts.tsx";
import { Meter } from "../parts/meter.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import { ProblemCards } from "../parts/problem-card.tsx";
import { problems, problemsOfNode } from "../problems.ts";
import { markOf } from "../task-marks.ts";
import { NoCluster } from "./no-cluster.tsx";
import { NodeActions } from "./node/node-actions.tsx";
import { DiskStats, EvidenceCard, NetworkCard } from "./node/node-cards.tsx";
import { MachineFacts } from "./node/node-facts.tsx";
import { NodeTasks } from "./node/node-tasks.tsx";
import { NodeCharts } from "./usage/history.tsx";

/** @param name a node's name or id */
export function NodeView({ name }: { readonly name: string }): JSX.Element {
  if (nodes.ids.value.length === 0) return <NoCluster />;
  // A machine that left and joined again has two nodes with one name, of which the old one is down.
  const named = nodes.with("name", name);
  const node = nodes.get(name) ?? named.find(({ state }) => state !== "down") ?? named[0];
  if (node !== undefined) return <NodePage key={node.id} node={node} />;
  return (
    <Empty icon="node" title={`There is no node ${name}`}>
      It may have been removed. <a href={link("/nodes")}>Show all nodes</a>
    </Empty>
  );
}

function NodePage({ node }: { readonly node: LiveNode }): JSX.Element {
  const { word, tone, isSilent } = nodeState(node, problems.value);
  const labels = Object.entries(node.labels);
  return (
    <div class="view">
      <PageHeader
        title={node.name}
        parents={[["Nodes", "/nodes"]]}
        state={<Badge tone={tone}>{word}</Badge>}
        summary={
          <Sentences
            text={`${roleOf(node)} at ${node.addr}${node.message === undefined ? "" : `: ${node.message}`}`}
          />
        }
      >
        <NodeActions node={node} />
      </PageHeader>
      <ProblemCards problems={problemsOfNode(node.id)} />
      <Load node={node} isSilent={isSilent} />
      <NodeCharts id={node.id} />
      <div class="columns with-side">
        <Card title="Tasks" flush>
          <NodeTasks node={node} />
        </Card>
        <div class="stack">
          <EvidenceCard node={node} />
          <Card title="Machine">
            <MachineFacts node={node} />
          </Card>
          <NetworkCard node={node} />
          <Card title="Labels">
            <div class="row">
              {labels.map(([key, value]) => (
                <code key={key} class="tag">
                  {key}={value}
                </code>
              ))}
              {labels.length === 0 && <span class="muted">This node has no labels.</span>}
            </div>
          </Card>
        </div>
      </div>
    </div>
  );
}

function Load({ node, isSilent }: { readonly node: LiveNode; readonly isSilent: boolean }) {
  const [cpu, memory] = (isSilent ? undefined : usageOf("nodes", node.id)) ?? [];
  const running = tasks.with("node", node.id).filter((task) => markOf(task) === "running");
  const reserved = running.reduce(
    (sum, task) => sum + (services.get(task.service)?.reservedBytes ?? 0),
    0,
  );
  return (
    <Stats>
      <Stat name="Tasks running" value={isSilent ? "–" : running.length} />
      <Stat name="CPU" value={formatShare(cpu, node.cpus)}>
        of {formatCount(node.cpus, "core")}
        <Meter used={cpu} whole={node.cpus} />
      </Stat>
      <Stat name="Memory" value={formatShare(memory, node.memoryBytes)}>
        of {formatShortBytes(node.memoryBytes)}
        {reserved > 0 && (
          <span class="wide-only">, {formatShare(reserved, node.memoryBytes)} reserved</span>
        )}
        <Meter used={memory} whole={node.memoryBytes} />
      </Stat>
      <DiskStats node={node} />
    </Stats>
  );
}
