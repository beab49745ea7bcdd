/** `skep access trust` creates a login for the CI jobs of one repository. */

import { Argument, type Command } from "commander";
import { LOGINS_PATH, PORT_PATH, type TrustSettings } from "../../../shared/features/access/api.ts";
import { fingerprintOfCa } from "../../../shared/node/fingerprint.ts";
import { readInputText } from "../../../shared/node/input-file.ts";
import { formatHostPort } from "../../../shared/util/host-port.ts";
import { shellWord } from "../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { reasonOf } from "../../base/system-errors.ts";
import { type CliContext, gather, warn } from "../../context/context.ts";
import { addressWarnings, jobAddresses, usualAddress } from "./address.ts";
import { PROVIDERS, type Provider, type ProviderOptions, trustedBy } from "./providers.ts";
import {
  type NewRightsOptions,
  parseSeconds,
  rightsIn,
  rightsLines,
  withRights,
} from "./rights.ts";

interface TrustOptions extends NewRightsOptions, ProviderOptions {
  readonly name?: string;
  readonly audience?: string;
  readonly ca?: string;
  readonly certificateLife: string;
  readonly json?: boolean;
}

export function registerTrust(access: Command, context: CliContext): void {
  const command = access
    .command("trust")
    .description("Let the CI jobs of one repository log in with their OIDC token")
    .addArgument(
      new Argument("[provider]", "Who issues the tokens").choices(PROVIDERS).default("oidc"),
    )
    .option("--repository-id <id>", "GitHub: the repository's number")
    .option("--project-id <id>", "GitLab: the project's number")
    .option("--ref <ref>", "A branch or tag; it may end in *; can be repeated", gather)
    .option(
      "--pull-requests",
      "GitHub: the jobs of pull requests, for a login with only --previews",
    )
    .option("--environment <name>", "Only the jobs of this environment")
    .option("--issuer <url>", "The issuer, such as your own GitLab's URL")
    .option("--claim <name=value>", "A claim that the token must have; can be repeated", gather)
    .option("--audience <text>", "The token's audience (default: the cluster's fingerprint)")
    .option("--ca <file>", "The root certificate of an issuer with a private CA")
    .option("--certificate-life <duration>", "How long a job stays logged in", "15m")
    .option("--name <name>", "The login's name (default: after the repository and the branch)");
  withRights(command, "365d")
    .option("--json", "Print the login as JSON")
    .action((provider: Provider, options: TrustOptions) => trust(context, provider, options));
}

async function trust(
  context: CliContext,
  provider: Provider,
  options: TrustOptions,
): Promise<void> {
  const api = context.api();
  if (options.pullRequests && (options.role === "admin" || options.stack !== undefined)) {
    const why = "a pull request's code is not reviewed yet";
    throw new CliError(
      EXIT.usage,
      `--pull-requests: ${why}: expected --previews, and no --stack or admin`,
    );
  }
  const { name, ...trusted } = trustedBy(provider, options);
  const Trust: TrustSettings = {
    ...trusted,
    Audience: options.audience,
    CertificateSeconds: parseSeconds(options.certificateLife, "--certificate-life"),
    CA: options.ca === undefined ? undefined : await readRoots(options.ca),
  };
  const body = { Name: options.name ?? name, ...rightsIn(options), Trust };
  const status = await api.call(PORT_PATH);
  const { Login, Warnings, CA } = await api.call(LOGINS_PATH, {
    method: "POST",
    body,
  });
  const address = usualAddress(status, api.target.name);
  for (const warning of [...Warnings, ...addressWarnings(status, address)]) warn(context, warning);
  const [Host, Fingerprint] = [formatHostPort(address), fingerprintOfCa(CA)];
  const Audience = Trust.Audience ?? Fingerprint;
  if (options.json === true) {
    return context.write(`${JSON.stringify({ ...Login, Host, Fingerprint, Audience })}\n`);
  }
  const managers = jobAddresses(status, address).map(formatHostPort).join(",");
  const audience = Trust.Audience === undefined ? "" : ` --audience ${shellWord(Audience)}`;
  const loginAt = (hosts: string): string =>
    `skep login ${shellWord(hosts)} --fingerprint ${Fingerprint}${audience}`;
  context.write(
    rightsLines(Login, context.now(), [
      ["Issuer", Trust.Issuer],
      ["Claims", Trust.Claims.join(", ")],
      ["Audience", Audience],
      ["In the job", loginAt(Host)],
    ]),
  );
  const better = "With all managers named, a job survives the loss of that manager";
  if (managers !== Host) context.note(`${better}: ${loginAt(managers)}\n`);
}

function readRoots(file: string): Promise<string> {
  return readInputText(file).catch((error: unknown) => {
    throw new CliError(EXIT.usage, `--ca: cannot read ${file}: ${reasonOf(error)}`);
  });
}
