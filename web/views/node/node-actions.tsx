/** The buttons that drain a node and make it active again. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { LiveNode } from "../../../shared/live/protocol.ts";
import { api } from "../../api-client.ts";
import { tasks } from "../../cluster.ts";
import { formatCount } from "../../format.ts";
import { canAct } from "../../live-client.ts";

interface ApiNode {
  readonly Version: { readonly Index: number };
  readonly Spec: Readonly<Record<string, unknown>>;
}

export function NodeActions({ node }: { readonly node: LiveNode }): JSX.Element | null {
  const isAsked = useSignal(false);
  const problem = useSignal<string | undefined>(undefined);
  if (!canAct.value) return null;

  const change = async (availability: LiveNode["availability"]): Promise<void> => {
    isAsked.value = false;
    problem.value = undefined;
    try {
      const { Version, Spec } = await api<ApiNode>("GET", `/nodes/${node.id}`);
      const body = { ...Spec, Availability: availability };
      await api("POST", `/nodes/${node.id}/update?version=${Version.Index}`, { body });
    } catch (error) {
      problem.value = String((error as Error).message);
    }
  };
  return (
    <div class="row">
      {node.availability !== "active" && (
        <button type="button" onClick={() => void change("active")}>
          Let it take tasks again
        </button>
      )}
      {node.availability !== "drain" && !isAsked.value && (
        <button
          type="button"
          onClick={() => {
            isAsked.value = true;
          }}
        >
          Drain…
        </button>
      )}
      {isAsked.value && (
        <button type="button" class="danger" onClick={() => void change("drain")}>
          Stop {formatCount(runningOn(node.id), "task")} here and drain
        </button>
      )}
      {isAsked.value && (
        <button
          type="button"
          onClick={() => {
            isAsked.value = false;
          }}
        >
          Cancel
        </button>
      )}
      {problem.value !== undefined && (
        <p role="alert" class="problem">
          {problem.value}
        </p>
      )}
    </div>
  );
}

function runningOn(node: string): number {
  return tasks.with("node", node).filter(({ state }) => state === "running").length;
}
