/** The outcome of the search for an image, and the answers of `GET /distribution/NAME/json`. */

import type { Platform } from "../../shared/domain/specs/platform.ts";
import type { Candidate, RegistryWord } from "./choose-image.ts";
import type { NameReport } from "./name-report.ts";

export interface DistributionAnswer {
  readonly status: number;
  readonly value: unknown;
  /** The registry was not asked: the node has Podman, or no engine. */
  readonly isUnsupported?: boolean;
}

export interface Resolution {
  readonly name: string;
  /** For the cluster's image, or else the registry's own. Undefined if nobody needed one. */
  readonly answer: DistributionAnswer | undefined;
  /** The cluster's image, if the answer describes that. */
  readonly candidate?: Candidate;
  /** Set if the name means an image that was made in the cluster, and the nodes cannot get it. */
  readonly failure?: string;
  readonly reports: readonly NameReport[];
  readonly warnings: readonly string[];
}

interface Distribution {
  readonly Descriptor?: { readonly digest?: unknown };
  readonly Platforms?: readonly { readonly architecture?: string; readonly os?: string }[] | null;
  readonly message?: unknown;
}

export function wordOf(answer: DistributionAnswer | undefined): RegistryWord {
  if (answer === undefined) return { kind: "not asked" };
  const { status, value } = answer;
  const { Descriptor, message = `HTTP ${status}` } = Object(value) as Distribution;
  const digest = status === 200 ? Descriptor?.digest : undefined;
  if (typeof digest === "string") return { kind: "image", digest };
  return { kind: "refusal", status, message: String(message).replaceAll(/\s+/g, " ").trim() };
}

/** The platforms for a service's placement, as the docker CLI writes them. */
export function platformsOf(answer: DistributionAnswer | undefined): readonly Platform[] {
  const platforms = new Map<string, Platform>();
  const { Platforms } = Object(answer?.value) as Distribution;
  for (const { architecture = "", os: OS = "" } of Platforms ?? []) {
    // These are attestations.
    if (architecture === "unknown" || OS === "unknown") continue;
    // Nodes of 32-bit ARM name their variant, such as armv7l, so "arm" would match none.
    const Architecture = architecture === "arm" ? "" : architecture;
    platforms.set(`${OS}/${Architecture}`, { ...(Architecture && { Architecture }), OS });
  }
  return [...platforms.values()];
}
