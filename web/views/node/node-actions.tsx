/** The buttons that drain a node and make it active again. Each first says what it will do. */
import type { JSX } from "preact";
import type { NodeSpec } from "../../../shared/domain/spec.ts";
import type { LiveNode } from "../../../shared/features/live/protocol.ts";
import { changesBetween } from "../../../shared/util/changes.ts";
import { api } from "../../api-client.ts";
import { nodes, tasks } from "../../cluster.ts";
import { formatCount } from "../../format.ts";
import { canAct } from "../../live-client.ts";
import { isLimited } from "../../visitor-client.ts";
import { ActionButton } from "../service/action-button.tsx";
import { ActionForm, Unready } from "../service/action-form.tsx";
import { useSeen } from "../service/seen-client.ts";

const LABELS = { active: "Activate", drain: "Drain" } as const;
const ACTIVATE = "The node takes new tasks again. Tasks that run elsewhere stay there.";

export function NodeActions({ node }: { readonly node: LiveNode }): JSX.Element | null {
  if (!canAct.value || isLimited.value) return null;
  return (
    <>
      {(["active", "drain"] as const).map((wanted) => (
        <ActionButton key={wanted} label={LABELS[wanted]} isHidden={node.availability === wanted}>
          {(close) => <AvailabilityForm node={node} wanted={wanted} close={close} />}
        </ActionButton>
      ))}
    </>
  );
}

interface FormProps {
  readonly node: LiveNode;
  readonly wanted: keyof typeof LABELS;
  readonly close: () => void;
}

function AvailabilityForm({ node, wanted, close }: FormProps): JSX.Element {
  const { id, name } = node;
  const {
    value: seen,
    problem,
    retry,
    findConflict,
  } = useSeen(
    () => api("GET", `/nodes/${id}`),
    (before, now) => describeChanges(before.Spec, now.Spec).map((text) => <p key={text}>{text}</p>),
  );
  if (seen === undefined) return <Unready problem={problem} retry={retry} close={close} />;
  const body = { ...seen.Spec, Availability: wanted };
  const path = `/nodes/${id}/update?version=${seen.Version.Index}&warnings=1` as const;
  return (
    <ActionForm
      title={`${LABELS[wanted]} ${name}`}
      explanation={wanted === "drain" ? explainDrain(node) : ACTIVATE}
      submit={LABELS[wanted]}
      run={async (consent) => (await api("POST", `${path}&${consent}`, { body }))?.Warnings}
      findConflict={findConflict}
      close={close}
    />
  );
}

function describeChanges(before: NodeSpec, after: NodeSpec): readonly string[] {
  const fieldsOf = ({ Labels = {}, ...fields }: NodeSpec): readonly [string, unknown][] => [
    ...Object.entries(fields),
    ...Object.entries(Labels).map(([name, value]): [string, unknown] => [`Label ${name}`, value]),
  ];
  return changesBetween(fieldsOf(before), fieldsOf(after), ({ from, to }) => from === to).map(
    ({ name, from = "none", to = "none" }) => `${name}: ${from} → ${to}`,
  );
}

function explainDrain({ id }: LiveNode): string {
  const running = tasks.with("node", id).filter(({ state }) => state === "running").length;
  if (running === 0) return "No task runs here. The node takes none until you activate it.";
  const hasRoom = nodes.all.value.some(
    (other) => other.id !== id && other.state === "ready" && other.availability === "active",
  );
  const then = hasRoom
    ? "Other nodes take over where they can. A task that can run only on this node, because of a volume or a constraint, may have to wait."
    : "No other node takes tasks, so none will be replaced.";
  return `Stops ${formatCount(running, "task")} on this node. ${then}`;
}
