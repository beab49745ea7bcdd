/** The answer of `GET /skep/v1/trace/{task}`: one trace in OpenTelemetry's OTLP/JSON. */

/** The spans between a task's milestones (milestones.ts), in order. */
export const HOPS = {
  allocate: "the leader gives it addresses and ports",
  schedule: "the leader finds a node",
  dispatch: "the placement is committed and reaches the node",
  prepare: "the node gets the image and networks, and creates the container",
  wait: "a restart delay passes, or the task before it stops",
  start: "the container starts and becomes healthy",
  report: "the leader learns that it runs",
} as const;

/** OTLP's `StatusCode`. A span that is still open has none. */
export const SPAN_STATUS = { unset: 0, ok: 1, error: 2 } as const;

export interface Attribute {
  readonly key: string;
  readonly value: { readonly stringValue: string };
}

export interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly status: { readonly code: number; readonly message?: string };
}

export interface TraceReport {
  readonly resourceSpans: readonly [
    {
      readonly resource: { readonly attributes: readonly Attribute[] };
      readonly scopeSpans: readonly [
        {
          readonly scope: { readonly name: string };
          /** The whole task, then its hops. */
          readonly spans: readonly [Span, ...Span[]];
        },
      ];
    },
  ];
}
