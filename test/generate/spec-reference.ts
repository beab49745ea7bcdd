import { SERVICE_RULES } from "../../manager/features/access/needs/needs.ts";
import { SERVICE_SPEC } from "../../shared/domain/spec.ts";
import type { Fields, Shape } from "../../shared/util/document.ts";
import { code, table } from "./markdown.ts";

/** Writes the manual's page of the fields of a service's spec. */
export function renderSpecReference(): string {
  if (SERVICE_SPEC.kind !== "object") throw new Error("expected the spec to be an object");
  return `# The fields of a service's spec

<!-- \`npm run generate\` writes this page from shared/domain/spec.ts. Do not edit it. -->

This is the body of \`POST /services/create\`. Every field is optional. Names match in any case, \`null\` means "not given",
and Skep keeps fields that it does not know. Durations are nanoseconds, memory is bytes, and CPU is billionths of a core.

- **limits** are those of one field. Integers have at most 64 bits. Further rules, such as "no negative delay" or "no two
  ports with one number", are checked afterwards, and the refusal names the field.
- **since API**: Skep drops the field from requests of an older API version. \`SwapBytes\` and \`MemorySwappiness\`, which Docker
  has since 1.52, are accepted at every version.
- **default** applies when the field is absent; Skep does not write it into the stored spec. A job with a
  [schedule](../guides/jobs.md) restarts a task at most 3 times unless \`MaxAttempts\` is given, and \`TotalCompletions\` defaults to
  \`MaxConcurrent\`.
- **needs**: some values of the field take [this grant](../guides/teams.md#grants) from a login with the role \`deploy\`.
- Managers write \`FromLabels\` from [the labels for devices](../guides/host-access.md#hardware-and-privileges). They ignore it in a request, and leave it out of answers.
- The leader decides \`SharesHome\` from [the service's volumes](../guides/volumes.md#several-replicas), whatever a request says. Answers have it as the label \`io.skep.shared-home\`.

${table(["field", "type", "limits", "since API", "default", "needs"], rowsOf(SERVICE_SPEC.fields, "", SERVICE_RULES))}
`;
}

function rowsOf(fields: Fields, prefix: string, rules): readonly (readonly string[])[] {
  return Object.entries(fields).flatMap(([name, shape]) => {
    const path = prefix + name;
    const usual = shape.default === undefined ? "" : code(JSON.stringify(shape.default));
    const [inner, dot] = shape.kind === "list" ? [shape.of, "[]."] : [shape, "."];
    const below = inner.kind === "object" ? rowsOf(inner.fields, path + dot, rules[name]) : [];
    const needs = needsText(rules[name].needs);
    return [
      [code(path), typeOf(shape), limitsOf(shape), shape.since ?? "", usual, needs],
      ...below,
    ];
  });
}

function typeOf(shape: Shape): string {
  if (shape.kind === "list" || shape.kind === "map") return `${shape.kind} of ${typeOf(shape.of)}`;
  return shape.kind === "choice" ? "string" : shape.kind;
}

function limitsOf(shape: Shape): string {
  if (shape.kind === "choice") return shape.values.map(code).join(", ");
  if (shape.kind !== "integer") return "";
  if (shape.max <= Number.MAX_SAFE_INTEGER) return `${shape.min} to ${shape.max}`;
  return shape.min === 0 ? "at least 0" : "";
}

/** Sets the options in a rule's text as code. */
export function needsText(needs = ""): string {
  return needs.replace(/--[a-z-]+(?: (?!or )[a-z-]+)?/g, code);
}
