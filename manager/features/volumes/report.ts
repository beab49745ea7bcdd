/** Describes volumes for `skep volume ls` and `skep why`. */

import type { Advice } from "../../../shared/domain/advice.ts";
import type { VolumeReport, VolumeState } from "../../../shared/domain/api/volume-report.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { VolumeHome } from "../../../shared/domain/objects.ts";
import { shownName, titleOf } from "../../../shared/domain/volumes/folders.ts";
import { EXTERNAL } from "../../../shared/domain/volumes/volume-identity.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { paragraphOf } from "../../../shared/util/plain-text.ts";
import { disputeAdvice, recoveryAdvice } from "../../volumes/advice.ts";
import { choiceOf, emptyStart } from "../../volumes/alternatives.ts";
import { awaitsSetAside, copiesOf, hasOtherData, isDisputed } from "../../volumes/copies.ts";
import { currentHome } from "../../volumes/current-home.ts";
import { binds, isOnEveryNode, isTiedVolume } from "../../volumes/home.ts";
import { summaryOf } from "../../volumes/last-backup.ts";
import { isLost } from "../../volumes/records.ts";
import { bringsData, rejoinedAs } from "../../volumes/recovery.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { reportCopy } from "./copy-report.ts";
import { reportSource } from "./source-report.ts";

/** Leaves out volumes that neither have a home nor need one. */
export function reportVolumes(view: VolumeView, names: Iterable<string>): readonly VolumeReport[] {
  const rows = new Map<string, VolumeReport>();
  for (const row of rowsOf(view, names)) {
    // Each service has a home of its own for a folder, but users see one folder on one node.
    const key = `${row.NodeID} ${row.Name}`;
    const first = rows.get(key);
    const Services = [...new Set([...(first?.Services ?? []), ...row.Services])].sort(compareNames);
    const isTrouble = first !== undefined && !["ready", "new"].includes(first.State);
    const State = isTrouble || row.State === "new" ? (first ?? row).State : row.State;
    const Homes = row.Homes && [...(first?.Homes ?? []), ...row.Homes];
    rows.set(key, { ...first, ...row, State, Services, ...(Homes && { Homes }) });
  }
  return [...rows.values()].sort((a, b) => compareNames(a.Name, b.Name));
}

function rowsOf(view: VolumeView, names: Iterable<string>): readonly VolumeReport[] {
  return [...new Set(names)].sort(compareNames).flatMap((name) => {
    const home = currentHome(view, name);
    const backup = view.backups.get(name);
    const mounting = view.usersOf(name).map(({ service }) => service);
    // A volume whose mount binds a folder is listed for its backups alone.
    const owner = backup?.schedule && backup.serviceId && view.service(backup.serviceId);
    const isBound = mounting.length === 0 && !binds(home) && !!owner;
    const users = (isBound ? [owner] : mounting).map(({ id, spec }) => spec.Name ?? id);
    const isKnown = view.movesOf(name).some(isUnderWay) || copiesOf(view, name).length > 0;
    if (home === undefined && users.length === 0 && !isKnown) return [];
    const place = binds(home) || isTiedVolume(home) ? home : undefined;
    const node = home && view.nodeOf(home.nodeId);
    const advice = adviceOf(view, name, home);
    return [
      {
        Name: shownName(name),
        ...(shownName(name) !== name && { Homes: [name] }),
        NodeID: place?.nodeId ?? "",
        Node: node && place ? hostnameOf(node) : (place?.hostname ?? ""),
        ...(unsettledStateOf(view, name) ?? { State: isBound ? "not local" : stateOf(view, home) }),
        ...(binds(home) && home.identity !== "" && { Identity: home.identity }),
        Services: users.sort(compareNames),
        ...(home?.warning !== undefined && { Warning: home.warning }),
        ...(home?.staysBecause !== undefined && { StaysBecause: home.staysBecause }),
        ...moveOf(view, name, advice.Advice !== undefined),
        ...copyFieldsOf(view, name),
        ...advice,
        ...reportSource(view, home),
        ...(backup !== undefined && { Backup: summaryOf(view, home, backup) }),
      },
    ];
  });
}

function unsettledStateOf(
  view: VolumeView,
  name: string,
): Pick<VolumeReport, "State" | "Moving"> | undefined {
  const move = view.movesOf(name).find(isUnderWay);
  if (move === undefined) return isDisputed(view, name) ? { State: "disputed" } : undefined;
  const Moving = { To: move.targetHostname, IsRestore: move.cause === "restore" };
  const verb = Moving.IsRestore ? "restoring on" : "moving to";
  return { State: `${verb} ${Moving.To} (${move.step})`, Moving };
}

function copyFieldsOf(view: VolumeView, name: string): Pick<VolumeReport, "Copies" | "OldCopies"> {
  const copies = copiesOf(view, name);
  if (copies.length === 0) return {};
  const OldCopies = copies
    .filter(({ role }) => role === "old")
    .map((copy) => {
      const { Node, Name, KeptUntil, IsUnique } = reportCopy(view, copy);
      return {
        Node,
        ...(!awaitsSetAside(copy) && { Name }),
        ...(KeptUntil && { KeptUntil }),
        IsUnique,
      };
    });
  return {
    Copies: copies.map((copy) => reportCopy(view, copy)),
    ...(OldCopies.length > 0 && { OldCopies }),
  };
}

/** A task on a node that is down has no successor that could advise, so its error points here. */
function adviceOf(
  view: VolumeView,
  name: string,
  home: VolumeHome | undefined,
): Pick<VolumeReport, "Advice" | "Choice"> {
  const beside = (): readonly string[] => view.namesBeside([name]);
  const dispute = isDisputed(view, name) ? disputeAdvice(view, beside()) : undefined;
  const homesOf = (names: readonly string[]): readonly VolumeHome[] =>
    names.map((one) => currentHome(view, one)).filter(binds);
  const choice = (fact: string, { intro, alternatives }: Advice): Advice => ({
    intro: paragraphOf([`${titleOf(name)} ${fact}.`, intro]),
    alternatives,
  });
  if (dispute !== undefined) {
    const Choice = choice("has rival copies", choiceOf(view, homesOf(beside()), dispute));
    return { Advice: dispute.text, Choice };
  }
  if (!binds(home) || !isLost(view, home)) return {};
  if (shownName(name) !== name && rejoinedAs(view, home) === undefined) return {};
  if (view.movesOf(name).some((move) => bringsData(view, move))) return {};
  const waiting = view.usersOf(name).filter(({ service }) => view.waits(service.spec));
  const all = waiting.length > 0 ? beside() : [name];
  const homes = homesOf(all);
  const lost = homes.filter((one) => isLost(view, one));
  const names = lost.map(({ id }) => id);
  const advice = disputeAdvice(view, all) ?? recoveryAdvice(view, homes);
  const empty = waiting.length > 0 && !advice?.isPending ? emptyStart(view, names) : undefined;
  const last = empty && `To start without the data: \`${empty.command}\`.`;
  const ways = paragraphOf([advice?.text, last]);
  if (ways === "") return {};
  return {
    Advice: `${titleOf(name)} is out of reach. ${ways}`,
    Choice: choice("is out of reach", choiceOf(view, homes, advice, empty)),
  };
}

/**
 * While a person must choose the data, a failed move of the home's data can't be repeated. Its error
 * may even advise deleting the target's volume, which is then one of the choices.
 */
function moveOf(view: VolumeView, name: string, hasAdvice: boolean): Pick<VolumeReport, "Move"> {
  const moves = view.movesOf(name).filter(({ isDryRun }) => !isDryRun);
  const last = moves.at(-1);
  const isOutdated = hasAdvice && !last?.volumes.some(hasOtherData);
  const hasFailed = last?.error && !last.isCancelled && !isOutdated;
  const isShown = last !== undefined && (isUnderWay(last) || hasFailed);
  const error = last?.error !== undefined && { Error: last.error };
  return isShown ? { Move: { To: last.targetHostname, Step: last.step, ...error } } : {};
}

function stateOf(view: VolumeView, home: VolumeHome | undefined): VolumeState {
  const isExternal = home?.identity === EXTERNAL && !isTiedVolume(home);
  if (isExternal || isOnEveryNode(home)) return "not local";
  if (!home?.nodeId) return "no home yet";
  const node = view.nodeOf(home.nodeId);
  if (node === undefined) return "node removed";
  if (node.status.state !== "ready") return `node ${node.status.state}`;
  if (home.fault !== undefined) return home.fault as VolumeState;
  if (node.spec.Availability === "drain") return "node drained";
  if (node.spec.Availability === "pause") return "node paused";
  return home.used ? "ready" : "new";
}
