/** Finds the volumes that `--stack` means to `skep volume backup` and `restore`. */
import { Option } from "commander";
import type { ApiService } from "../../../shared/domain/api/api-types.ts";
import type { VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import type { Mount } from "../../../shared/domain/spec.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import { firstNameOf } from "../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import { isSystemPath } from "../../../shared/domain/volumes/system-paths.ts";
import {
  asksForBackups,
  BACKUP_LABEL_NAME,
  needsNoBackup,
} from "../../../shared/features/volume-backups/backup-secrets.ts";
import { ownSourceText } from "../../../shared/features/volume-backups/backup-words.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { listMembers } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { chosenStack } from "../../project/names/read-project-driver.ts";

export interface StackOption {
  /** True for the stack of this folder's Compose file. */
  readonly stack?: string | true;
}

export interface BackedUpStack {
  readonly name: string;
  readonly services: readonly ApiService[];
  /** Each with the name that the routes take, which for a folder is `SERVICE:PATH`. */
  readonly volumes: readonly (VolumeReport & { readonly From?: string })[];
}

export function stackOption(): Option {
  return new Option("--stack [stack]", "All volumes of a stack. Default: the project's stack");
}

/** Refuses a command with both volumes and `--stack`, or with neither. */
export function checkSubject(names: readonly string[], { stack }: StackOption): void {
  if (stack === "" || names.includes(""))
    throw new CliError(EXIT.failed, "a name is empty. Is one of the shell's variables not set?");
  if (stack === undefined && names.length === 0)
    throw new CliError(EXIT.usage, "missing required argument 'volume': name one, or add --stack");
  if (stack !== undefined && names.length > 0)
    throw new CliError(EXIT.usage, "--stack: expected no volume's name beside it");
}

/** The answer has the volumes of all stacks. */
async function readStack(context: CliContext, stack: string | true): Promise<BackedUpStack> {
  const name = stack === true ? await chosenStack(context, {}) : stack;
  const services = await listMembers(context, "service", name);
  if (services.length === 0) {
    const message = `stack ${escapedLine(name)} has no services. Deploy it first, or name its volumes`;
    throw new CliError(EXIT.notFound, message);
  }
  return { name, services, volumes: await context.api().call("/skep/v1/volumes") };
}

/** Pairs `staging_data` with `shop_data`, and warns of each volume that has no partner. */
export async function stackFilledFrom(
  context: CliContext,
  stack: string | true,
  from: string,
): Promise<BackedUpStack> {
  const { name, services, volumes: all } = await readStack(context, stack);
  if (name === from) throw new CliError(EXIT.usage, escapedLine(ownSourceText(name)));
  const source = await backedUpStack(context, from);
  const mounts = (some: readonly ApiService[], { Services }: VolumeReport): boolean =>
    some.some(({ Spec }) => Services.includes(Spec.Name ?? ""));
  // The restore of a volume that both stacks mount would stop the source, and replace its data.
  const own = all.filter((one) => mounts(services, one) && !mounts(source.services, one));
  const volumes = own.flatMap((volume) => {
    const From = from + volume.Name.slice(name.length);
    const isPaired =
      volume.Name.startsWith(`${name}_`) && source.volumes.some(({ Name }) => Name === From);
    if (!isPaired) warn(context, `${volume.Name} keeps its data: ${from} backs up no such volume`);
    return isPaired ? { ...volume, From } : [];
  });
  for (const { Name } of source.volumes.filter((one) => !volumes.some((v) => v.From === one.Name)))
    warn(context, `${Name} is left out, because ${name} has no such volume of its own`);
  if (volumes.length > 0) return { name, services, volumes };
  throw new CliError(
    EXIT.failed,
    `${name} has no volume that ${from} backs up under the same name`,
  );
}

/** Warns of each volume that the stack writes and does not back up. */
export async function backedUpStack(
  context: CliContext,
  stack: string | true,
): Promise<BackedUpStack> {
  const { name, services, volumes: all } = await readStack(context, stack);
  const volumes = all.flatMap((volume) => {
    const users = services.filter(({ Spec }) => volume.Services.includes(Spec.Name ?? ""));
    const writers = users.filter((service) => !onlyReads(service, volume));
    const owner = writers.find(({ Spec }) => asksForBackups(Spec));
    const home = volume.Homes?.find((one) => one.startsWith(`${owner?.Spec.Name}:`));
    return owner === undefined ? [] : { ...volume, Name: home ?? volume.Name };
  });
  const included = new Set(volumes.flatMap(({ Name, Homes }) => (Homes ? shownName(Name) : Name)));
  const written = services
    .filter(({ Spec }) => !needsNoBackup(Spec))
    .flatMap(({ Spec }) =>
      mountsOf(Spec).flatMap((mount) => (isData(mount) ? firstNameOf(mount) : [])),
    );
  for (const source of new Set(written.filter((one) => !included.has(one))))
    warn(context, `${source} is left out, because ${name} does not back it up`);
  if (volumes.length > 0) return { name, services, volumes };
  const message = `no volume of ${name} has backups. Give its services the label ${BACKUP_LABEL_NAME}`;
  throw new CliError(EXIT.failed, message);
}

function onlyReads({ ID, Spec }: ApiService, { Name, Homes = [Name] }: VolumeReport): boolean {
  return localVolumesOf(Spec, ID, 1).some(({ name, writes }) => Homes.includes(name) && !writes);
}

function isData({ Type, Source, ReadOnly }: Mount): boolean {
  if (!Source || ReadOnly) return false;
  return Type === "volume" || (Type === "bind" && !isSystemPath(Source));
}
