/** `skep ui token` manages who may log in to the web page that managers serve. */

import { createHash, randomBytes } from "node:crypto";
import type { Command } from "commander";
import type { BodyOf } from "../../shared/contract/lookup.ts";
import { ACCESS_ROLES, MAX_UI_TOKEN_MS, UI_ROLES } from "../../shared/domain/objects.ts";
import { LOGINS_PATH } from "../../shared/features/access/api.ts";
import { TOKEN_RIGHTS, type UiTokenReport } from "../../shared/features/access/ui-tokens.ts";
import { formatAge, parseDurationWithDays } from "../../shared/util/duration.ts";
import { factLines, type OutputOptions, type OutputRow, renderRows } from "../base/output.ts";
import { formatAgo, usageError } from "../base/units.ts";
import { type CliContext, gather, warn, withOutput } from "../context/context.ts";
import { stacksIn } from "../features/access/rights.ts";
import { addRemove } from "./object-commands.ts";

interface CreateOptions {
  readonly role: string;
  readonly stack?: readonly string[];
  readonly expires: string;
  readonly name?: string;
  readonly json?: boolean;
}

const TOKENS = "/skep/v1/ui/tokens";
const ROLES: readonly string[] = [...UI_ROLES, ...ACCESS_ROLES];
const COLUMNS = { Name: "NAME", Role: "ROLE", Created: "CREATED", Expires: "EXPIRES" };

export function registerUiToken(ui: Command, context: CliContext): void {
  const token = ui.command("token").description("Manage who may use the page of --ui-addr");
  token
    .command("create")
    .description("Create a token for one person, and show it once")
    .option("--role <role>", `What its owner may do: ${ROLES.join(", ")}`, "read-only")
    .option("--stack <name>", "With read or deploy: a stack that it gets; can be repeated", gather)
    .option("--expires <duration>", "Lifetime, like 30m, 8h or 720h", "8h")
    .option("--name <name>", "Owner's name, for the log (default: generated)")
    .option("--json", "Print it as JSON")
    .action((options: CreateOptions) => create(context, options));
  withOutput(token.command("ls").alias("list").description("List tokens")).action(
    async (options: OutputOptions) => {
      const { Tokens } = await context.api().call(TOKENS);
      const rows = Tokens.map((one) => tokenRow(one, context.now()));
      context.write(renderRows(rows, COLUMNS, Tokens, options));
    },
  );
  addRemove(token, context, TOKENS)
    .description("Remove tokens, and close their logins")
    .argument("<name...>");
}

async function create(context: CliContext, options: CreateOptions): Promise<void> {
  const lifeMs = parseDurationWithDays(options.expires);
  if (lifeMs === undefined || lifeMs < 1000 || lifeMs > MAX_UI_TOKEN_MS) {
    const expected = "a duration of 1s to 8784h (366 days), like 30m, 8h or 720h";
    throw usageError("--expires", options.expires, expected);
  }
  // Only this terminal ever shows it: the cluster gets its digest.
  const secret = `skep-ui-${randomBytes(32).toString("base64url")}`;
  const Name = options.name ?? `${options.role}-${randomBytes(3).toString("hex")}`;
  const api = context.api();
  // This comes first, because a failure after the token's creation would lose the token.
  const page = await api.find("/skep/v1/ui");
  const settings = { Name, Role: options.role, LifetimeSeconds: Math.round(lifeMs / 1000) };
  const digest = createHash("sha256").update(secret).digest("hex");
  const ID = await store(context, settings, stacksIn(options.stack), digest);
  if (options.json === true) {
    context.raw(`${JSON.stringify({ ID, Name, Role: options.role, Token: secret, ...page })}\n`);
    return;
  }
  const facts = factLines(13, [
    ["Token", secret],
    ["Name", Name],
    ["Role", options.role],
    ["Stacks", options.stack?.join(", ")],
    ["Expires in", formatAge(lifeMs)],
    ["Log in", page && `${page.Address}#login=${secret}`],
    ["Certificate", page && `SHA-256 ${page.Fingerprint}`],
  ]);
  context.write(facts);
  if (page === undefined) {
    context.note("This node has no page: start the managers' skepd with --ui-addr\n");
  }
}

/** Returns the token's id. `read-only` and `operator` need no login unless they name stacks. */
async function store(
  context: CliContext,
  settings: Omit<BodyOf<"POST /skep/v1/ui/tokens">, "Digest">,
  Stacks: readonly string[],
  digest: string,
): Promise<string> {
  const api = context.api();
  const typed = settings.Role.toLowerCase();
  const named = typed === "read-only" && Stacks.length > 0 ? TOKEN_RIGHTS[typed].Role : typed;
  const Role = ACCESS_ROLES.find((role) => role === named);
  if (Role !== undefined) {
    const body = { ...settings, Role, Stacks, TokenDigest: digest };
    const { Login, Warnings } = await api.call(LOGINS_PATH, { method: "POST", body });
    for (const warning of Warnings) warn(context, warning);
    return Login.ID;
  }
  if (Stacks.length > 0) throw usageError("--role", settings.Role, "read or deploy with --stack");
  const body = { ...settings, Digest: digest };
  return (await api.call(TOKENS, { method: "POST", body })).ID;
}

function tokenRow({ ID, Name, Role, CreatedAt, ExpiresAt }: UiTokenReport, now: number): OutputRow {
  const Expires = `in ${formatAge(Date.parse(ExpiresAt) - now)}`;
  return { ID, Name, Role, Created: formatAgo(CreatedAt, now), Expires };
}
