/** Says why a request has failed, for the code that decides on that. People read the message. */

/** Each kind with the names of its values, which are all strings. */
const VALUES = {
  "bad-field": [],
  /** `object` is a kind like `service`, and `name` is what the client has sent. */
  "not-found": ["object", "name"],
  /** The text is no name, and begins the ids of several objects. Or several have that name. */
  ambiguous: [],
  exists: ["object", "name"],
  /** A service or a container uses the secret, the config or the volume. */
  "in-use": ["object", "name"],
  "held-by-task": ["task"],
  "port-taken": ["service"],
  "no-previous-spec": [],
  "no-update": ["service"],
  "no-schedule": [],
  "node-not-down": ["node"],
  "node-is-manager": ["node"],
  "out-of-sequence": [],
  /** A command that began later has asked for something else. */
  overtaken: [],
  /** A deploy was resolved without the present variables of its stack. */
  "stale-variables": [],
  "too-large": [],
  "too-many-plans": [],
  /** A node must have the new image before the change can be checked, and is still pulling it. */
  "pull-under-way": [],
  /** A rule refuses the change, and no yes passes it. */
  refused: [],

  /** The server has no such path. */
  "no-route": [],
  /** A manager has no such call or action. */
  "unknown-call": [],
  "no-engine": [],
  "no-container": [],
  "removal-under-way": [],

  /** The CLI could not start the docker CLI. */
  "docker-missing": [],
  "docker-failed": [],
  /** No connection to skepd came about, so no request was sent. */
  "not-sent": [],
  "no-leader": [],
  /** The manager is starting or stopping. */
  "not-running": [],
  "node-not-connected": [],
  deadline: [],
  /** The request has ended before its write, which may still be stored. */
  "may-take-effect": [],
  /** An election or a cancellation has come between a write and its answer. */
  "outcome-unknown": [],
  "member-removed": [],

  "is-worker": [],
  /** The request needs a manager, and the node is in no swarm. */
  "no-swarm": [],
  /** The node is still joining, or has failed. */
  "not-manager": [],
  "not-in-swarm": [],
  "already-in-swarm": [],
  "leave-needs-force": [],
  /** The engine's Docker Swarm has the port, and another `--listen-addr` is all that it takes. */
  "swarm-has-port": ["address"],
  "join-timeout": [],
  "bad-join-token": [],
  "not-locked": [],
  "wrong-unlock-key": [],
} as const;

type Kinds = typeof VALUES;
type Tagged =
  | {
      [Kind in keyof Kinds]: { readonly kind: Kind } & Readonly<
        Record<Kinds[Kind][number], string>
      >;
    }[keyof Kinds]
  | { readonly kind: "guarded"; readonly doubts: readonly string[] };

export type ErrorReason = Tagged & {
  /** The path of the refused field. The message begins with this path and a colon. */
  readonly field?: string;
  /** The wrong value's place below `field`, where Docker's text says that only in words. */
  readonly part?: string;
  /** All that the rules have found, if they keep the change from being made. */
  readonly findings?: readonly Finding[];
};

/**
 * What a rule says of a change, or what Skep alters in it.
 * @schema ChangeFinding
 */
export interface Finding {
  /** The same harm has the same id in the next request, so that `accept` can name it. */
  readonly ID: string;
  /** The rule's id. Absent for `alters`. */
  readonly Rule?: string;
  readonly Verdict: "asks" | "refuses" | "alters";
  /** With `variables`, `Name` is the stack's. */
  readonly Kind:
    | "service"
    | "secret"
    | "config"
    | "network"
    | "variables"
    | "stack"
    | "node"
    | "volume"
    | "cluster"
    | "file";
  readonly Name: string;
  /** The path of the field that has the fault. `Harm` then begins with it and a colon. */
  readonly Field?: string;
  readonly Harm: string;
  /** How to make the change without the harm, or that one change on purpose. It may be empty. */
  readonly WayAhead: string;
  /** The request has accepted it. */
  readonly IsAccepted?: boolean;
}

export type ReasonKind = ErrorReason["kind"];

/** True if the error's reason is one of these. */
export function isBecause(error: unknown, ...kinds: readonly ReasonKind[]): boolean {
  const { reason }: { readonly reason?: ErrorReason } = Object(error);
  return kinds.some((kind) => kind === reason?.kind);
}

/** Returns a message without the path of its field. */
export function afterField(message: string, reason: ErrorReason | undefined): string {
  return reason?.field === undefined ? message : message.slice(`${reason.field}: `.length);
}

/** Returns `skep.cron` for the field `Labels["skep.cron"]`, and "" for any other kind of field. */
export function labelIn(reason: ErrorReason | undefined): string {
  return /^Labels\["(.*)"\]$/.exec(reason?.field ?? "")?.[1] ?? "";
}

/**
 * Reads what another process has sent. Returns undefined for a kind of a newer release.
 * @param clean gets each string
 */
export function parseReason(
  sent: unknown,
  clean: (text: string) => string = (text) => text,
): ErrorReason | undefined {
  const given: Readonly<Record<string, unknown>> = Object(sent);
  const { kind, doubts } = given;
  const findings = parseFindings(given["findings"], clean);
  const found = findings.length > 0 && { findings };
  if (kind === "guarded" && Array.isArray(doubts) && doubts.every(isText)) {
    return { kind, doubts: doubts.map(clean), ...found };
  }
  if (!isText(kind) || !Object.hasOwn(VALUES, kind)) return undefined;
  const optional = ["field", "part"].filter((name) => given[name] !== undefined);
  const reason: Record<string, string> = { kind };
  for (const name of [...VALUES[kind as keyof Kinds], ...optional]) {
    const value = given[name];
    if (!isText(value)) return undefined;
    reason[name] = clean(value);
  }
  return { ...reason, ...found } as unknown as ErrorReason;
}

/** Leaves out what is no finding. */
export function parseFindings(sent: unknown, clean: (text: string) => string): readonly Finding[] {
  return (Array.isArray(sent) ? sent : []).flatMap((one) => {
    const { ID, Verdict, Kind, Name, Harm, WayAhead, Rule, Field, IsAccepted } = Object(one);
    if (![ID, Verdict, Kind, Name, Harm, WayAhead].every(isText)) return [];
    return {
      ID: clean(ID),
      ...(isText(Rule) && { Rule: clean(Rule) }),
      Verdict,
      Kind,
      Name: clean(Name),
      ...(isText(Field) && { Field: clean(Field) }),
      Harm: clean(Harm),
      WayAhead: clean(WayAhead),
      ...(IsAccepted === true && { IsAccepted }),
    };
  });
}

function isText(value: unknown): value is string {
  return typeof value === "string";
}
