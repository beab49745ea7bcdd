/** `skep volume use` makes a copy the current one. That is a move whose target has the data already. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { MovedVolume, Node, VolumeCopy } from "../../../shared/domain/objects.ts";
import { meansFolder, shownName } from "../../../shared/domain/volumes/folders.ts";
import type { UseReport } from "../../../shared/features/volume-copies/copy-report.ts";
import { conform, list, object, refuse, show, string } from "../../../shared/util/document.ts";
import type { AnsweringAction } from "../../api/action.ts";
import type { WriteTx } from "../../store/types.ts";
import { awaitsSetAside, copiesOf, isHomesCopy, settleDisputes } from "../../volumes/copies.ts";
import { currentHome } from "../../volumes/current-home.ts";
import { binds, isAt } from "../../volumes/home.ts";
import { isUnderWay, underWayText } from "../../volumes/under-way.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { beginMove } from "../volume-moves/begin.ts";
import { reportMove } from "../volume-moves/report.ts";
import { useFolders } from "../volumes/actions.ts";
import { COPIES_VIEW } from "./copies-loop.ts";
import type { Holdings } from "./reconcile.ts";
import { lookUpCopy, lookUpLiveNode, requireAnswering, requireVolumeName } from "./request.ts";

const USE = object({ Names: list(string), Node: string, Copies: list(string) });
const MAX_VOLUMES = 100;

type Choice = Required<Pick<MovedVolume, "copy" | "bytes">>;

export const useCopies: AnsweringAction<UseReport> = (document) => {
  const { Names: all = [], Node = "", Copies = [] } = conform(document, USE, "");
  const Names = all.filter((name) => !meansFolder(name));
  if (all.length === 0 || all.length > MAX_VOLUMES || new Set(all).size < all.length)
    refuse("Names", `expected 1 to ${MAX_VOLUMES} volumes, each one once`);
  for (const name of Names) requireVolumeName(name, "Names");
  if (Node === "") refuse("Node", "expected the name or the id of a node");
  return (tx, _now, context) => {
    const target = lookUpLiveNode(tx, Node);
    requireAnswering(target);
    const left = useFolders(tx, all.filter(meansFolder), target, context);
    const Folders = left.map(({ id, nodeId, hostname }) => ({
      Path: shownName(id),
      From: hostname,
      IsHomeDown: tx.get("node", nodeId)?.status.state === "down",
    }));
    const report = { Node: hostnameOf(target), ...(left.length > 0 && { Folders }) };
    const view = VolumeView.of(tx);
    const here = Names.flatMap((name) => copiesOf(view, name)).filter((copy) =>
      isAt(copy, target.id, view.nodeOf),
    );
    const named = Copies.map((id) => lookUpCopy(here, id, `${Names.join(", ")} on ${Node}`));
    const holdings = context.views.read(COPIES_VIEW)?.holdings.get(target.id);
    const given = new Map<string, Choice>();
    for (const name of Names) {
      const own = ({ volume }: VolumeCopy): boolean => volume === name;
      const [chosen, second] = named.filter(own);
      if (second !== undefined) refuse("Copies", `expected one copy of ${name}`);
      const choice = chosen ?? defaultCopy(view, name, target, here.filter(own), holdings);
      if (choice === "current") keepCurrent(tx, view, name);
      else given.set(name, choiceOf(name, choice));
    }
    const [name] = given.keys();
    if (name === undefined) return { answer: report };
    if (new Set([...given.keys()].map((one) => currentHome(view, one)?.nodeId ?? "")).size > 1)
      refuse(
        "",
        `${Names.join(", ")} have different homes. Name the volumes of each home together`,
      );
    const move = beginMove(tx, { name, target, cause: "use", given }, context);
    const isSilent = view.nodeOf(move.sourceId)?.status.state === "down";
    const Move = reportMove(VolumeView.of(tx), move);
    return { answer: { ...report, Move, IsHomeDown: isSilent } };
  };
};

/** Returns undefined for a volume of which the managers know nothing, and that the node may have. */
function defaultCopy(
  view: VolumeView,
  name: string,
  target: Node,
  copies: readonly VolumeCopy[],
  holdings: Holdings | undefined,
): VolumeCopy | "current" | undefined {
  const home = currentHome(view, name);
  const found = holdings?.get(name)?.copies ?? [];
  const isHome = binds(home) && home.used && isAt(home, target.id, view.nodeOf);
  const hasIt = found.some((one) => isHomesCopy(home, { ...one, nodeId: target.id }, view.nodeOf));
  if (isHome && (hasIt || (holdings === undefined && home.fault === undefined))) return "current";
  const named = copies.find(({ role }) => role === "other");
  if (named !== undefined || found.some(({ role }) => role === "other")) return named;
  const [only, second] = copies.filter(({ isTorn, fate }) => !isTorn && fate === undefined);
  if (second === undefined) return only;
  const ids = copies.map(({ id }) => id).join(", ");
  const remedy = `add --copy with one of ${ids}; \`skep volume ls\` describes them`;
  return refuse("", `${hostnameOf(target)} has several copies of ${show(name)}: ${remedy}`);
}

function choiceOf(name: string, copy: VolumeCopy | undefined): Choice {
  if (copy === undefined) return { copy: { name, identity: "" }, bytes: 0 };
  const obstacle = copy.isTorn
    ? "has only a part of the data"
    : copy.fate === "delete"
      ? "is being deleted"
      : awaitsSetAside(copy) && "is being set aside; try again in a moment";
  if (obstacle) refuse("", `the copy ${copy.id} of ${name} ${obstacle}`, "FAILED_PRECONDITION");
  return { copy: { name: copy.name, identity: copy.identity }, bytes: copy.size?.bytes ?? 0 };
}

/** Decides a dispute for the home. No task that runs there stops. */
function keepCurrent(tx: WriteTx, view: VolumeView, name: string): void {
  const move = view.movesOf(name).find(isUnderWay);
  if (move !== undefined) refuse("", underWayText(name, move), "FAILED_PRECONDITION");
  settleDisputes(tx, name);
}
