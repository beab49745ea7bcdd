/** Names the types from which the OpenAPI document is written. */
import type { Refusal } from "../../../shared/util/errors.ts";

export type { SkepRoutes } from "../../../shared/contract/contract.ts";

/** The answer to a request that has failed. Programs decide by `reason`, and people read `message`. */
export interface ErrorAnswer extends Pick<Refusal, "reason"> {
  readonly message: string;
}
