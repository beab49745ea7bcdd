/**
 * Asks the managers for an object by what the user has typed. As in Docker's API, they also take the
 * beginning of an id. That meaning comes last: `db` begins some id sooner or later.
 */

import type { ApiService } from "../../shared/domain/api/api-types.ts";
import { isBecause } from "../../shared/util/error-reason.ts";
import type { CliContext } from "../context/context.ts";

interface Named {
  readonly ID: string;
  readonly Spec: { readonly Name?: string };
}

export interface Match<Found> {
  /** The object whose name or whole id was typed. */
  readonly whole: Found | undefined;
  /** For a text without any other meaning. Throws if it begins several ids. */
  readonly loosely: () => Found | undefined;
}

/** @param finding the managers' answer for `typed` */
export async function matchOf<Found extends Named>(
  typed: string,
  finding: Promise<Found | undefined>,
): Promise<Match<Found>> {
  try {
    const found = await finding;
    const isWhole = found?.Spec.Name === typed || found?.ID === typed;
    return { whole: isWhole ? found : undefined, loosely: () => found };
  } catch (error) {
    if (!isBecause(error, "ambiguous")) throw error;
    const loosely = (): never => {
      throw error;
    };
    return { whole: undefined, loosely };
  }
}

export function matchService(
  { api }: Pick<CliContext, "api">,
  typed: string,
): Promise<Match<ApiService>> {
  return matchOf(typed, api().find(`/services/${encodeURIComponent(typed)}`));
}
