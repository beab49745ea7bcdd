/** `skep access create` and `update`. The key of a login is made here, and only its file has it. */

import { rm, writeFile } from "node:fs/promises";
import { basename } from "node:path";
import type { Command } from "commander";
import {
  LOGINS_PATH,
  type LoginChange,
  loginHosts,
  type NewLogin,
  PORT_PATH,
} from "../../../shared/features/access/api.ts";
import { writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { shellWord } from "../../../shared/util/plain-text.ts";
import { withAccept } from "../../api/guard-driver.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { reasonOf } from "../../base/system-errors.ts";
import { type CliContext, gather, warn } from "../../context/context.ts";
import { guardSecretFile } from "../../project/secret-file-driver.ts";
import { addressWarnings, hostOf, parseAddress, usualAddress } from "./address.ts";
import { contextNameOf, packLogin } from "./login-file.ts";
import {
  grantsIn,
  loginPath,
  type NewRightsOptions,
  type RightsOptions,
  rightsIn,
  rightsLines,
  stacksIn,
  withGrants,
  withRights,
} from "./rights.ts";

interface CreateOptions extends RightsOptions {
  readonly output?: string;
  readonly address?: string;
  readonly json?: boolean;
}

interface UpdateOptions extends CreateOptions {
  readonly stackRm?: readonly string[];
  readonly newKey?: boolean;
}

interface Request {
  readonly name: string;
  readonly path: typeof LOGINS_PATH | `${typeof LOGINS_PATH}/${string}/update`;
  readonly body: NewLogin | LoginChange;
}

function withFile(command: Command): Command {
  return withAccept(command)
    .option("-o, --output <file>", "Where the login goes (default: NAME.dockercontext)")
    .option("--address <host>", "Where the login reaches a manager (default: the port's --name)")
    .option("--json", "Print the login's rights as JSON");
}

export function registerCreate(access: Command, context: CliContext): void {
  const command = access
    .command("create")
    .description("Create a login, and write the file to hand to its owner")
    .argument("<name>");
  withFile(withRights(command, "90d")).action(
    (name: string, options: CreateOptions & NewRightsOptions) => {
      const body = { Name: name, ...rightsIn(options) };
      return sendWithKey(context, { name, path: LOGINS_PATH, body }, options);
    },
  );
}

export function registerUpdate(access: Command, context: CliContext): void {
  const command = access
    .command("update")
    .description("Change a login's rights, renew it, or replace its certificate")
    .argument("<name>");
  withRights(command).option("--stack-rm <name>", "Take a stack away; can be repeated", gather);
  withGrants(command, "-rm").option(
    "--new-key",
    "Write a new file with a new certificate; the old one stops working",
  );
  withFile(command).action((name: string, options: UpdateOptions) =>
    update(context, name, options),
  );
}

async function update(context: CliContext, name: string, options: UpdateOptions): Promise<void> {
  const { newKey, output, address, json, ...changes } = options;
  const body = {
    ...rightsIn(options),
    RemoveStacks: stacksIn(options.stackRm),
    RemoveGrants: grantsIn(options, "-rm"),
  };
  const path = `${loginPath(name)}/update` as const;
  if (newKey === true) return sendWithKey(context, { name, path, body }, options);
  if ((output ?? address) !== undefined) {
    throw new CliError(EXIT.usage, "--output and --address are for the file of --new-key");
  }
  if (Object.keys(changes).length === 0) {
    throw new CliError(EXIT.usage, "expected a change, like --stack NAME or --expires 90d");
  }
  const written = await context.api().call(path, { method: "POST", body });
  for (const warning of written.Warnings) warn(context, warning);
  const { Login } = written;
  context.write(json ? `${JSON.stringify(Login)}\n` : rightsLines(Login, context.now()));
}

async function sendWithKey(
  context: CliContext,
  { name, path, body }: Request,
  options: CreateOptions,
): Promise<void> {
  const { output: file = `${name.replaceAll("/", "-")}.dockercontext` } = options;
  await guardSecretFile(context, file);
  const api = context.api();
  const status = await api.call(PORT_PATH);
  const address =
    options.address === undefined
      ? usualAddress(status, api.target.name)
      : parseAddress(options.address, "--address", status.Port);
  // Loading the ASN.1 library would add 20 ms to the start of every command.
  const { createSigningRequest } = await import("../../../shared/node/pki.ts");
  const { csrPem: CSR, keyPem } = await createSigningRequest();
  // This comes first, because a failure after the cluster's answer would lose the key.
  await reserve(file);
  const {
    Login,
    Warnings,
    CA,
    Certificate = "",
  } = await api
    .call(path, { method: "POST", body: { ...body, CSR } })
    .catch(async (error: unknown) => {
      await rm(file, { force: true });
      throw error;
    });
  const tls = { "ca.pem": CA, "cert.pem": Certificate, "key.pem": keyPem };
  const host = hostOf(address);
  const managers = loginHosts(status);
  const packed = await packLogin({ name: contextNameOf(Login.Name), host, tls, managers });
  await writeFileAtomic(file, packed, 0o600);
  for (const warning of [...Warnings, ...addressWarnings(status, address)]) warn(context, warning);
  if (options.json === true) {
    return context.write(`${JSON.stringify({ ...Login, Host: host, File: file })}\n`);
  }
  context.write(
    rightsLines(Login, context.now(), [
      ["Manager", host],
      ["File", file],
    ]),
  );
  context.note(
    `The file is a secret. Hand it to ${Login.Name}, who runs: skep login ${shellWord(basename(file))}\n`,
  );
}

/** An existing file may be the only copy of another login's key. */
async function reserve(file: string): Promise<void> {
  if (file === "-") throw new CliError(EXIT.usage, "--output: expected the name of a file");
  await writeFile(file, "", { flag: "wx", mode: 0o600 }).catch((error: unknown) => {
    const next = "Choose another file with --output";
    throw new CliError(EXIT.usage, `cannot create ${file}: ${reasonOf(error)}. ${next}`);
  });
}
