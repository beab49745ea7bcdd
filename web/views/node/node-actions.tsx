/** The buttons that drain a node and make it active again. Each first says what it will do. */
import type { JSX } from "preact";
import type { LiveNode } from "../../../shared/features/live/protocol.ts";
import { api } from "../../api-client.ts";
import { nodes, tasks } from "../../cluster.ts";
import { formatCount } from "../../format.ts";
import { canAct } from "../../live-client.ts";
import { isLimited } from "../../visitor-client.ts";
import { ActionButton } from "../service/action-button.tsx";
import { ActionForm } from "../service/action-form.tsx";

export function NodeActions({ node }: { readonly node: LiveNode }): JSX.Element | null {
  if (!canAct.value || isLimited.value) return null;
  const action = (label: string, availability: LiveNode["availability"], explain: () => string) =>
    node.availability !== availability && (
      <ActionButton key={label} label={label}>
        {(close) => (
          <ActionForm
            title={`${label} ${node.name}`}
            explanation={explain()}
            submit={label}
            run={() => setAvailability(node.id, availability)}
            close={close}
          />
        )}
      </ActionButton>
    );
  return (
    <>
      {action(
        "Activate",
        "active",
        () => "The node takes new tasks again. Tasks that run elsewhere stay there.",
      )}
      {action("Drain", "drain", () => explainDrain(node))}
    </>
  );
}

async function setAvailability(id: string, availability: LiveNode["availability"]): Promise<void> {
  const { Version, Spec } = await api("GET", `/nodes/${id}`);
  const body = { ...Spec, Availability: availability };
  await api("POST", `/nodes/${id}/update?version=${Version.Index}`, { body });
}

function explainDrain({ id }: LiveNode): string {
  const running = tasks.with("node", id).filter(({ state }) => state === "running").length;
  if (running === 0) return "No task runs here. The node takes none until you activate it.";
  const hasRoom = nodes.all.value.some(
    (other) => other.id !== id && other.state === "ready" && other.availability === "active",
  );
  const then = hasRoom
    ? "Other nodes take over where they can. A task that is tied to this node by a volume or a constraint may have to wait."
    : "No other node takes tasks, so none will be replaced.";
  return `Stops ${formatCount(running, "task")} on this node. ${then}`;
}
