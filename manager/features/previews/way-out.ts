/** Finds the hosts that previews may reach, and names those that they have tried in vain. */

import type { Preview, PreviewSettings } from "../../../shared/domain/objects.ts";
import type { Notice } from "../../../shared/domain/verdict/problem.ts";
import { withoutStack } from "../../../shared/features/previews/names.ts";
import {
  ALL_HOSTS,
  BLOCKED_HOSTS_NOTICE,
  BLOCKED_HOSTS_TOPIC,
  type BlockedHosts,
  entryOpening,
  MAX_BLOCKED_HOSTS,
  parseOpenHost,
} from "../../../shared/features/previews/open-hosts.ts";
import {
  isOutside,
  outsideHostsIn,
  outsideHostsInText,
} from "../../../shared/features/previews/outside-hosts.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { type Scene, serviceSubject } from "../../checks/finding.ts";
import { type NodeReports, nodeReports } from "../../checks/node-reports.ts";
import { isConfined, previewOfOwner } from "../../store/previews.ts";
import type { ReadTx } from "../../store/types.ts";
import { membersOf } from "../stacks/members.ts";
import { ownedBy } from "./belongings.ts";

export const BLOCKED_HOSTS: NodeReports<BlockedHosts> = nodeReports(BLOCKED_HOSTS_TOPIC);

const CONFINEMENT_LEVEL = 8;
const MAIL_ADDRESS = /(?<=^|[\s<,])[\w.+-]+@[\w.-]+(?=$|[\s>,])/g;
const DOTTED_WORD = /(?<![\w.-])(?:[a-z\d-]+\.)+(?:[a-z]{2,24}|\d{1,3})(?![\w.@-])/g;

type WayOut = Pick<Preview, "isConfined" | "openHosts">;
type Place = { readonly name: string; readonly value: string; readonly isText?: true };

/** @param preview undefined for a new one. One that began without confinement stays so. */
export function wayOutOf(tx: ReadTx, settings: PreviewSettings, preview?: Preview): WayOut {
  if (preview ? !preview.isConfined : tx.level < CONFINEMENT_LEVEL) return {};
  const { values = [], forPreviews = [] } = tx.get("stackVariables", settings.id) ?? {};
  const shared = [...values, ...placesOfParent(tx, settings.id)].filter(
    ({ name }) =>
      settings.sharedVariables.includes(name) && !forPreviews.some((one) => one.name === name),
  );
  const given = forPreviews.filter(
    ({ name, login }) => login === undefined || settings.sharedVariables.includes(name),
  );
  const hosts = [...shared, ...given]
    .flatMap(hostsIn)
    .flatMap((host) => parseOpenHost(host) ?? [])
    .filter((host) => host !== ALL_HOSTS);
  return { isConfined: true, openHosts: [...new Set([...(settings.openHosts ?? []), ...hosts])] };
}

/** An admin has chosen the value, so any word of a variable that may be a host counts. */
function hostsIn({ name, value, isText }: Place): readonly string[] {
  if (isText) return outsideHostsInText(value);
  const words = value.replace(MAIL_ADDRESS, "").match(DOTTED_WORD) ?? [];
  return [...outsideHostsIn(name, value), ...words.filter(isOutside)];
}

/** What `--share` may name beside a variable. The branch's own file must open nothing. */
function placesOfParent(tx: ReadTx, parent: string): readonly Place[] {
  const ofServices = membersOf(tx, "service", parent).flatMap(({ spec }) => {
    const {
      Env = [],
      Command = [],
      Args = [],
      Hosts = [],
    } = spec.TaskTemplate?.ContainerSpec ?? {};
    return [
      ...Env.map((entry) => ({
        name: entry.split("=")[0] ?? "",
        value: entry.replace(/^[^=]*=?/, ""),
      })),
      { name: "command", value: [...Command, ...Args].join(" "), isText: true } as const,
      ...Hosts.map((entry) => ({ name: "extra_hosts", value: entry.split(" ")[0] ?? "" })),
    ];
  });
  const ofFiles = (["secret", "config"] as const).flatMap((kind) =>
    membersOf(tx, kind, parent).map(({ spec, data }): Place => {
      const name = withoutStack(parent, spec.Name ?? "");
      return { name, value: Buffer.from(data).toString(), isText: true };
    }),
  );
  return [...ofServices, ...ofFiles];
}

/** @notice blocked-hosts In the last hour, a preview has tried to reach hosts that are not open. */
export function blockedHostNotices({ tx, views }: Scene): readonly Notice[] {
  const reports = [...(views.read(BLOCKED_HOSTS)?.values() ?? [])].flatMap((rows) => [...rows]);
  return [...Map.groupBy(reports, ([owner]) => owner)].flatMap(([owner, rows]) => {
    const stack = previewOfOwner(tx, owner);
    if (stack === undefined || !isConfined(stack.preview)) return [];
    const { parent, openHosts = [] } = stack.preview;
    const asked = [...new Set(rows.flatMap(([, { names }]) => names))].sort();
    // After a failure, a resolver tries the name again below each search domain.
    const names = asked
      .filter((name) => !asked.some((other) => name.startsWith(`${other}.`)))
      .filter((name) => entryOpening(openHosts, name) === undefined)
      .slice(0, MAX_BLOCKED_HOSTS);
    if (names.length === 0) return [];
    const open = sh`skep preview enable ${parent} --open ${names}`;
    const text =
      `The preview ${stack.id} was blocked when it tried to reach ${names.join(", ")}. ` +
      `An admin opens what previews may use: \`${open}\``;
    const services = ownedBy(tx, "service", owner).map(serviceSubject);
    return { kind: BLOCKED_HOSTS_NOTICE, text, services, nodes: [], owner };
  });
}
