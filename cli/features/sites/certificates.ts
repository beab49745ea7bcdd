/** `skep http acme` names the cluster's ACME account, and `skep http ca` prints the local CA. */

import { type Command, Option } from "commander";
import type {
  AcmeSettings,
  AcmeStatus,
} from "../../../shared/features/sites/certificate-report.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { factLines, type OutputOptions, renderObject } from "../../base/output.ts";
import { poll } from "../../base/poll.ts";
import { type CliContext, sayObject, warn, withOutput } from "../../context/context.ts";
import { readFlagFile } from "../../flags/lookups-driver.ts";

interface AcmeOptions extends OutputOptions {
  readonly email?: string;
  readonly directory?: string;
  readonly ca?: string;
  readonly eabKid?: string;
  readonly eabKeyFile?: string;
  readonly selfCheck?: boolean;
  readonly retry?: boolean;
  readonly off?: boolean;
}

const ACME_PATH = "/skep/v1/http/acme";
/** There is no default, so that nobody agrees to the terms of a CA that they have not named. */
const DIRECTORIES: ReadonlyMap<string, string> = new Map([
  ["letsencrypt", "https://acme-v02.api.letsencrypt.org/directory"],
  ["letsencrypt-staging", "https://acme-staging-v02.api.letsencrypt.org/directory"],
]);
const CHANGES = ["email", "directory", "ca", "eabKid", "eabKeyFile", "selfCheck", "retry"] as const;
const REGISTER_MS = 45_000;
const POLL_MS = 200;

export function registerCertificates(http: Command, context: CliContext): void {
  withOutput(http.command("acme"), false)
    .description("Show or name the ACME account that orders the sites' certificates")
    .option("--email <address>", "The account's contact. You agree to the CA's terms of service")
    .option("--directory <url>", `The CA: ${[...DIRECTORIES.keys()].join(", ")}, or any URL`)
    .option("--ca <file>", "The root certificate of a private directory's own TLS")
    .option("--eab-kid <id>", "The key id of an external account binding")
    .option("--eab-key-file <file>", "A file with that binding's HMAC key; - reads standard input")
    .option("--self-check", "Fetch each challenge before the CA does (the default)")
    .option("--no-self-check", "Don't, because the managers can't reach the sites' addresses")
    .option("--retry", "Try failed orders again at once, as far as the CA's limits allow")
    .addOption(
      new Option("--off", "Forget the account; its certificates stay until they expire").conflicts([
        ...CHANGES,
      ]),
    )
    .action((options: AcmeOptions) => acme(context, options));

  withOutput(http.command("ca"), false)
    .description("Print the root certificate of local names, such as shop.test, for a browser")
    .action(async (options: OutputOptions) => {
      const ca = await context.api().call("/skep/v1/http/ca", { method: "POST" });
      context.write(renderObject(ca, options, () => ca.Certificate));
    });
}

async function acme(context: CliContext, options: AcmeOptions): Promise<void> {
  const isChange = CHANGES.some((name) => options[name] !== undefined);
  const settings = settingsOf(options);
  const read = (): Promise<AcmeStatus> => context.api().call(ACME_PATH);
  let status = await read();
  if (isChange && status.State === "off") checkFirstNaming(settings);
  if (isChange || options.off === true) {
    const call = isChange
      ? ({ method: "POST", body: settings } as const)
      : ({ method: "DELETE" } as const);
    const { Warnings } = await context.api().call(ACME_PATH, call);
    for (const warning of Warnings) warn(context, warning);
    status = await poll(context, {
      everyMs: POLL_MS,
      deadline: context.now() + REGISTER_MS,
      ask: read,
      until: ({ State }) => State !== "registering",
    });
  }
  const text = accountText(status);
  sayObject(context, status, options, () => text);
  if (!isChange || status.State === "registered") return;
  const remedy = "Correct it with `skep http acme` and its options, or end it with --off";
  throw new CliError(
    status.State === "failed" ? EXIT.failed : EXIT.notConverged,
    `the account is not registered yet, and the leader keeps trying. ${remedy}`,
  );
}

function checkFirstNaming({ Email, Directory }: AcmeSettings): void {
  if (Email !== undefined && Directory !== undefined) return;
  const example = sh`skep http acme --email ${Email ?? "ops@example.com"} --directory letsencrypt`;
  throw new CliError(EXIT.usage, `a new account needs --email and --directory, like: ${example}`);
}

function settingsOf(options: AcmeOptions): AcmeSettings {
  const { email, directory, ca, eabKid, eabKeyFile, selfCheck } = options;
  if ((eabKid === undefined) !== (eabKeyFile === undefined)) {
    throw new CliError(EXIT.usage, "--eab-kid and --eab-key-file: expected both or neither");
  }
  return {
    ...(email !== undefined && { Email: email }),
    ...(directory !== undefined && { Directory: DIRECTORIES.get(directory) ?? directory }),
    ...(ca !== undefined && { CA: readFlagFile("--ca", ca).toString() }),
    ...(eabKid !== undefined && { BindingKeyID: eabKid }),
    ...(eabKeyFile !== undefined && {
      BindingKey: readFlagFile("--eab-key-file", eabKeyFile).toString().trim(),
    }),
    ...(selfCheck !== undefined && { SelfCheck: selfCheck }),
  };
}

function accountText(status: AcmeStatus): string {
  if (status.State === "off") {
    return (
      "The cluster has no ACME account, and contacts no CA. To name one, and agree to the CA's terms:\n" +
      "  skep http acme --email ADDRESS --directory letsencrypt\n"
    );
  }
  const { TermsOfService: terms } = status;
  return factLines(18, [
    ["State", status.State],
    ["Directory", `${status.Directory}${status.PrivateCA ? " (with a root of its own)" : ""}`],
    ["Email", status.Email],
    ["Account", status.AccountURL],
    ["External account", status.BindingKeyID],
    ["Terms of service", terms && `${terms} (agreed to by naming this account)`],
    ["Self-check", status.SelfCheck ? "on" : "off"],
    ["Problem", status.Problem],
    ["Next try", status.NextTry],
  ]);
}
