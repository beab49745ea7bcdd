/** Finds a preview's variables: the parent's, then those for previews, then its own. */
import type { PreviewSettings, Variable } from "../../../shared/domain/objects.ts";
import {
  previewHosts,
  previewStackName,
  previewVariables,
  withoutStack,
  withPreviewHosts,
} from "../../../shared/features/previews/names.ts";
import {
  outsideHostsIn,
  outsideHostsText,
} from "../../../shared/features/previews/outside-hosts.ts";
import { routesOf } from "../../../shared/features/sites/labels.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { isPreview } from "../../store/previews.ts";
import type { ReadTx } from "../../store/types.ts";
import { membersOf, nameOf } from "../stacks/members.ts";
import { INHERITED } from "../stacks/variables/inherited.ts";

interface VariablePlan {
  /** Undefined if neither stack has variables, so that the preview deploys with its checkout's `.env`. */
  readonly values?: readonly Variable[];
  /** The preview's host for each of the parent's. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly acceptedHosts: readonly string[];
  /** Says which variables would lead an unconfined preview to the parent's outside hosts. */
  readonly problem?: string;
}

/**
 * @param name empty for any new preview
 * @param overridden the names of the variables that the deploy is going to set
 */
export function planVariables(
  tx: ReadTx,
  { id: parent, domain, sharedVariables }: PreviewSettings,
  name: string,
  overridden: readonly string[],
): VariablePlan {
  const sites = membersOf(tx, "service", parent).map((service) => ({
    service: withoutStack(parent, nameOf(service)),
    routes: routesOf(service.spec),
  }));
  const hosts = previewHosts({ name, domain }, sites);
  const record = tx.get("stackVariables", parent);
  const stored = storedVariables(tx, previewStackName(parent, name));
  const offered = [...previewVariables(name, hosts.values())].map(([name, value]) => ({
    name,
    value,
    setIndex: INHERITED,
  }));
  if (record === undefined)
    return { hosts, acceptedHosts: [], ...(stored && { values: merged(offered, stored) }) };
  const inherited = [...record.values, ...record.forPreviews, ...offered].map((one) => ({
    ...one,
    value: withPreviewHosts(one.value, hosts),
    setIndex: INHERITED,
  }));
  const own = stored?.filter(({ setIndex }) => setIndex !== INHERITED) ?? [];
  const values = merged(inherited, own);
  const decided = [...record.forPreviews, ...own].map((one) => one.name).concat(sharedVariables);
  const outside = values
    .filter((one) => !overridden.includes(one.name))
    .map((one) => [one.name, outsideHostsIn(one.name, one.value)] as const);
  const acceptedHosts = outside.flatMap(([its, found]) => (decided.includes(its) ? found : []));
  // A name without a dot may be a service of the branch's file, so the client judges those.
  const isForeign = (one: string): boolean =>
    /[.:]/.test(one) && ![...hosts.values()].includes(one);
  const undecided = outside
    .map(([its, found]) => [its, found.filter(isForeign)] as const)
    .filter(([its, found]) => found.length > 0 && !decided.includes(its));
  if (undecided.length === 0) return { values, hosts, acceptedHosts };
  const remedy = (variable: string): string =>
    `Give previews another value with \`${sh`skep env set -p ${parent} --previews ${variable}`}\``;
  const problem = outsideHostsText(parent, new Map(undecided), remedy);
  return { values, hosts, acceptedHosts, problem };
}

function storedVariables(tx: ReadTx, stack: string): readonly Variable[] | undefined {
  const record = tx.get("stackVariables", stack);
  return isPreview(tx.get("ownedStack", stack)) ? record?.values : undefined;
}

/** Of two variables with one name, the later one counts. */
function merged(...lists: readonly (readonly Variable[])[]): readonly Variable[] {
  const byName = new Map(lists.flat().map((one) => [one.name, one]));
  return [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}
