/** Asks the cluster for the names of its objects, for completion and for "did you mean". */
import type { KnownPath } from "../../shared/contract/lookup.ts";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { RECEIVERS_PATH } from "../../shared/features/notify/receiver-report.ts";
import { asCliError } from "../base/exit.ts";
import type { AnswerAt } from "../connection/api-client.ts";
import { type CliContext, filtersQuery } from "../context/context.ts";
import type { NamedKind } from "./suggest.ts";

/** A person waits meanwhile, for something that is only a help. */
const ANSWER_TIMEOUT_MS = 2_000;

export interface NamedObject {
  readonly id: string | undefined;
  readonly name: string;
}

interface Listed {
  readonly ID?: string;
  readonly Name?: string;
  readonly Spec?: { readonly Name?: string; readonly Labels?: Readonly<Record<string, string>> };
  readonly Description?: { readonly Hostname?: string };
}

type ListPath =
  | `/${"services" | "nodes" | "secrets" | "configs"}`
  | `/networks?${string}`
  | `/skep/v1/${"volumes" | "receivers"}`;

type Source = readonly [path: ListPath, nameOf: (object: Listed) => string | undefined];

const SOURCES: Readonly<Record<NamedKind, Source>> = {
  service: ["/services", ({ Spec }) => Spec?.Name],
  stack: ["/services", ({ Spec }) => Spec?.Labels?.[STACK_LABEL]],
  node: ["/nodes", ({ Description }) => Description?.Hostname],
  secret: ["/secrets", ({ Spec }) => Spec?.Name],
  config: ["/configs", ({ Spec }) => Spec?.Name],
  network: [
    `/networks?filters=${encodeURIComponent(filtersQuery(["scope=swarm"]) ?? "")}`,
    ({ Name }) => Name,
  ],
  volume: ["/skep/v1/volumes", ({ Name }) => Name],
  receiver: [RECEIVERS_PATH, ({ Name }) => Name],
};

/** A cluster that does not answer has no names to offer. */
export async function namedObjects(
  context: CliContext,
  kind: NamedKind,
): Promise<readonly NamedObject[]> {
  const [path, nameOf] = SOURCES[kind];
  const objects: readonly Listed[] = (await askBriefly(context, path)) ?? [];
  return objects.flatMap((object) => {
    const name = nameOf(object);
    return name === undefined ? [] : [{ id: object.ID, name }];
  });
}

/** Returns undefined for a refusal, and for an answer that takes too long. */
export async function askBriefly<Path extends string>(
  context: CliContext,
  path: KnownPath<"GET", Path>,
): Promise<AnswerAt<"GET", Path> | undefined> {
  try {
    const signal = AbortSignal.timeout(ANSWER_TIMEOUT_MS);
    return await context.api().call<Path>(path, { signal });
  } catch (error) {
    if (asCliError(error) === undefined) throw error;
    return undefined;
  }
}
