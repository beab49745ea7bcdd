/** A stack's variables in the API: `/skep/v1/stacks/NAME/variables`, and a part of each deploy. */

import { sh } from "../../util/command-line.ts";
import type { StackResult } from "./stack.ts";

export const MAX_VARIABLES = 1_000;
/** Linux starts no process with a variable of 128 KiB. */
export const MAX_VALUE_BYTES = 100_000;
/** Each kept version of the stack has a copy. */
export const MAX_VARIABLES_BYTES = 256_000;

export interface NamedValue {
  readonly Name: string;
  readonly Value: string;
}

export interface VariableReport {
  readonly Name: string;
  /** Only `variables/values` has this field and the next two. */
  readonly Value?: string;
  /** The services that were deployed with a file which uses the variable. */
  readonly UsedBy?: readonly string[];
  /** True if those have another value until the next deploy. */
  readonly Waits?: boolean;
  /** The login that has set it. Absent for an admin. */
  readonly Login?: string;
}

export interface VariablesReport {
  /** 0 for a stack that keeps no variables. */
  readonly Revision: number;
  readonly Variables: readonly VariableReport[];
  readonly ForPreviews: readonly VariableReport[];
}

export interface VariablesChange {
  readonly Set?: readonly NamedValue[];
  readonly Remove?: readonly string[];
  /** Only an import gives a stack its first variables. Undoing a change needs confirmation. */
  readonly IsImport?: boolean;
  /** Changes the values that the stack's previews get in place of its own. */
  readonly ForPreviews?: boolean;
  /** Changes no service. */
  readonly NoDeploy?: boolean;
  /** The `Revision` that the client has read. The change is refused if the stack has another one. */
  readonly Revision?: number;
}

export interface VariablesResult extends StackResult {
  /** Says why no service has changed, if the values wait for the next deploy. */
  readonly Waits?: string;
}

export interface DeployVariables {
  /** The `Revision` that the client has read. */
  readonly Revision: number;
  /** These are stored with the deploy. */
  readonly Set?: readonly NamedValue[];
  readonly Uses: VariableUses;
}

/** Where a Compose file uses variables, so that the leader can apply a new value without the file. */
export interface VariableUses {
  readonly Services: readonly ServiceUses[];
  readonly Files: readonly FileUses[];
}

export interface ServiceUses {
  readonly Name: string;
  /** The entries of `environment` that depend on variables. */
  readonly Environment: readonly EntryUses[];
  /** Set if the service gets all variables, by `env_file: .env`: the names that its file overrides. */
  readonly AllBut?: readonly string[];
  /** The variables in its other fields, such as the image or the command. Those need a deploy. */
  readonly Fixed: readonly string[];
}

export interface EntryUses {
  readonly Name: string;
  /** In Compose's syntax. Absent for a bare name, which passes on the variable of that name. */
  readonly Template?: string;
}

/** A secret or a config whose data depend on variables. */
export interface FileUses {
  readonly Kind: "secret" | "config";
  readonly Name: string;
  readonly Template: string;
}

/** Compose's own settings, such as `COMPOSE_FILE`, belong to the machine that runs it. */
export function isComposeSetting(name: string): boolean {
  return name.startsWith("COMPOSE_");
}

/** These are the names that Compose reads in an env file. */
export function isVariableName(name: string): boolean {
  return /^[A-Za-z_][\w.-]{0,254}$/.test(name);
}

/** Says how a stack gets its first variables. Only the user knows whether it has an env file. */
export function firstImportAdvice(stack: string): string {
  const command = (file: string): string => sh`skep env import ${file} -p ${stack}`;
  return `If it has an env file, import that, as in \`${command(".env")}\`. Otherwise run \`${command("/dev/null")}\``;
}
