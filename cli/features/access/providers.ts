/** Translates the options of `skep access trust` into an issuer and the claims of its tokens. */
import { CliError, EXIT } from "../../base/exit.ts";
import { usageError } from "../../base/units.ts";

export const PROVIDERS = ["github", "gitlab", "oidc"] as const;
export type Provider = (typeof PROVIDERS)[number];

export interface ProviderOptions {
  readonly issuer?: string;
  readonly repositoryId?: string;
  readonly projectId?: string;
  readonly ref?: readonly string[];
  readonly pullRequests?: boolean;
  readonly environment?: string;
  readonly claim?: readonly string[];
}

export interface Trusted {
  readonly Issuer: string;
  readonly Claims: readonly string[];
  /** For a login without `--name`. */
  readonly name: string;
}

const FORMS = {
  github: {
    issuer: "https://token.actions.githubusercontent.com",
    flag: "--repository-id",
    hint: "`gh api repos/OWNER/NAME --jq .id` prints it",
    claims: { id: "repository_id", ref: "ref", always: [] },
  },
  gitlab: {
    issuer: "https://gitlab.com",
    flag: "--project-id",
    hint: "it is in the project's general settings",
    claims: { id: "project_id", ref: "ref_path", always: ["ref_protected=true"] },
  },
} as const;

export function trustedBy(provider: Provider, options: ProviderOptions): Trusted {
  const { issuer, repositoryId, projectId, ref = [], environment, claim = [] } = options;
  const id = repositoryId ?? projectId;
  const more = [...(environment === undefined ? [] : [`environment=${environment}`]), ...claim];
  if (options.pullRequests && (provider !== "github" || ref.length > 0))
    throw usage("--pull-requests needs github, and no --ref");
  if (provider === "oidc") {
    if (id !== undefined || ref.length > 0) {
      throw usage("--repository-id, --project-id and --ref need github or gitlab. Use --claim");
    }
    if (issuer === undefined) throw usage("expected github, gitlab or --issuer URL");
    const host = URL.canParse(issuer) ? new URL(issuer).hostname : "";
    return { Issuer: issuer, Claims: more, name: nameOf(["oidc", host]) };
  }
  const { flag, hint, claims, ...form } = FORMS[provider];
  if (id === undefined) throw usage(`expected ${flag}: ${hint}`);
  if (!/^[1-9]\d*$/.test(id)) throw usageError(flag, id, `a number: ${hint}`);
  if (ref.length === 0 && !options.pullRequests)
    throw usage("expected --ref, like refs/heads/main or 'refs/tags/v*'");
  const refs = ref.map(parseRef);
  // A second value of a claim would widen the trust, where the admin means to narrow it.
  const fixed = [claims.id, claims.ref, ...claims.always.map((one) => one.split("=")[0])];
  const twice = claim.find((one) => fixed.includes(one.split("=")[0]));
  if (twice !== undefined)
    throw usageError("--claim", twice, `a claim that ${provider} does not set`);
  return {
    Issuer: issuer ?? form.issuer,
    Claims: [
      `${claims.id}=${id}`,
      ...refs.map((one) => `${claims.ref}=${one}`),
      // The job of a pull request that was merged has the base branch as its ref.
      ...(options.pullRequests ? ["event_name=pull_request"] : []),
      ...claims.always,
      ...more,
    ],
    name: nameOf([provider, id, refs[0]?.split("/").slice(2).join("-") ?? "pull-requests"]),
  };
}

/** A plain name is a branch. The code of a pull request is anybody's. */
function parseRef(text: string): string {
  const ref = text.startsWith("refs/") ? text : `refs/heads/${text}`;
  if (/^refs\/(?:heads|tags)\/\S+$/.test(ref)) return ref;
  throw usageError("--ref", text, "a branch or a tag, like refs/heads/main or 'refs/tags/v*'");
}

function nameOf(parts: readonly string[]): string {
  const words = parts.join("-").split(/[^\w.]+/);
  return words.filter(Boolean).join("-").slice(0, 64);
}

function usage(message: string): CliError {
  return new CliError(EXIT.usage, message);
}
