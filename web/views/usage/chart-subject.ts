/** What the charts show: a total, or a line for each part of it. */

type SubjectKind = "cluster" | "node" | "service";

export interface ChartSubject {
  readonly kind: SubjectKind;
  readonly id: string;
  /** A line for each part. */
  readonly isSplit: boolean;
  /** Parts of the cluster. */
  readonly by: "node" | "service";
}

/** Of `GET /skep/v1/live/usage`. */
export function subjectQuery({ kind, id, isSplit, by }: ChartSubject): string {
  if (kind === "cluster") return isSplit ? `by=${by}` : "";
  return kind === "service" && isSplit ? `tasks=${id}` : `${kind}=${id}`;
}

/** Undefined for what has no parts. */
export function partName({ kind, by }: ChartSubject): string | undefined {
  return { cluster: by, node: undefined, service: "task" }[kind];
}
