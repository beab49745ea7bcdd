/** Describes what the charts show: a total, or a line for each part of that total. */

type SubjectKind = "cluster" | "node" | "service";

export interface ChartSubject {
  readonly kind: SubjectKind;
  readonly id: string;
  /** True if the chart has a line for each part instead of one for the total. */
  readonly isSplit: boolean;
  /** Says whether a chart of the whole cluster is split by node or by service. */
  readonly by: "node" | "service";
}

/** Returns the query parameters that select the subject in `GET /skep/v1/live/usage`. */
export function subjectQuery({ kind, id, isSplit, by }: ChartSubject): string {
  if (kind === "cluster") return isSplit ? `by=${by}` : "";
  return kind === "service" && isSplit ? `tasks=${id}` : `${kind}=${id}`;
}

/** Returns what the subject's parts are called, or undefined for a node, which is not split. */
export function partName({ kind, by }: ChartSubject): string | undefined {
  return { cluster: by, node: undefined, service: "task" }[kind];
}
