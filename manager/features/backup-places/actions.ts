/** What the leader does for `skep backup to`: it tests a place, and then makes it the cluster's. */

import { notRunning } from "../../../shared/domain/api/refusals.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import type { NodeTest, PlaceTest } from "../../../shared/features/backup-places/place-test.ts";
import type {
  PlaceOrder,
  PlaceReport,
} from "../../../shared/features/backup-places/tests-topic.ts";
import type { ScheduleChange } from "../../../shared/features/cluster-backups/schedule-report.ts";
import {
  CLUSTER_REPOSITORY,
  parseAccess,
  placeHash,
  type RepositoryAccess,
  SecretRefusal,
  type SecretTexts,
} from "../../../shared/features/volume-backups/repository.ts";
import { publicKeyOf } from "../../../shared/node/ssh-keys.ts";
import { conform, list, object, refuse, show, string } from "../../../shared/util/document.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { lookUpNode } from "../../api/lookup.ts";
import type { ReadTx } from "../../store/types.ts";
import { backupOf } from "../cluster-backups/record.ts";
import { cleanTimes, setSchedule } from "../cluster-backups/schedule.ts";
import { SCHEDULE_LABEL } from "../volume-backups/labels.ts";
import { isInFolder } from "../volume-backups/place.ts";
import { completeTexts, isPresentPlace, type MadeRole, storeMade, storeTexts } from "./secrets.ts";
import { PLACE_TESTS_VIEW } from "./tests-loop.ts";

const MADE = { password: string, sshKey: string };
const TEXTS = object({
  ...MADE,
  repository: string,
  credentials: string,
  knownHosts: string,
  ca: string,
});
const SET = object({ Texts: TEXTS, Schedule: string });
const TEST = object({
  Texts: TEXTS,
  Schedule: string,
  Spare: object(MADE),
  Without: list(string),
  Query: string,
});

const DEFAULT_SCHEDULE = "@hourly";
/** sshd drops connections if more than ten log in at once. */
const NODES_AT_ONCE = 5;
/** An empty file of known hosts, until a manager has asked the server. */
const NO_HOSTS = "#";
const NOT_THE_PASSWORD = "none";

const OPTIONS: Readonly<Record<SecretRefusal["role"], string>> = {
  repository: "the place",
  password: "--password-file",
  credentials: "--credentials-file",
  sshKey: "--ssh-key-file",
  knownHosts: "--known-hosts-file",
  ca: "--ca-file",
};

function accessTo(texts: SecretTexts): RepositoryAccess {
  try {
    return parseAccess(texts, CLUSTER_REPOSITORY);
  } catch (error) {
    if (error instanceof SecretRefusal) refuse("", error.words(OPTIONS[error.role]));
    throw error;
  }
}

export const setPlace: AnsweringAction<ScheduleChange> = (document) => {
  const { Texts = {}, Schedule: given } = conform(document, SET, "");
  return (tx, now, context) => {
    const texts = completeTexts(tx, Texts);
    accessTo(texts);
    const Schedule = given ?? (backupOf(tx) === undefined ? DEFAULT_SCHEDULE : undefined);
    const Secrets = storeTexts(tx, texts, context);
    const set = setSchedule({ ...(Schedule !== undefined && { Schedule }), Secrets, Stacks: true });
    const { answer } = set(tx, now, context);
    // The schedule warns of each folder, but the test has told whether this one is a share.
    return { answer: isInFolder(tx, Secrets) ? { ...answer, Warnings: [] } : answer };
  };
};

/** Writes nothing but the spare secrets, and leaves the schedule as it is. */
export const testPlace: AnsweringAction<PlaceTest> = (document) => {
  const { Texts = {}, Schedule, Spare = {}, Without = [], Query } = conform(document, TEST, "");
  cleanTimes(SCHEDULE_LABEL, Schedule, undefined);
  if (Query !== undefined && !/^test-\w{1,64}$/.test(Query))
    refuse("Query", `${show(Query)}: expected the Query of an earlier answer`);
  return (tx, _now, context) => {
    const tests = context.views.read(PLACE_TESTS_VIEW);
    if (tests === undefined) throw notRunning("the manager is not running");
    const query = Query ?? `test-${context.newId()}`;
    const texts = completeTexts(tx, Texts);
    const access = accessTo({ ...Spare, knownHosts: NO_HOSTS, ...texts });
    const left = Without.map((typed) => lookUpNode(tx, typed).id);
    const manager = chooseOpener(tx, left);
    const needed: readonly MadeRole[] = access.ssh ? ["password", "sshKey"] : ["password"];
    const lacking = needed.filter((role) => texts[role] === undefined);
    for (const role of lacking) storeMade(tx, role, Spare[role] ?? "", context);
    // No repository may get a password before that is stored.
    if (lacking.length > 0) return { answer: { Query: query, Nodes: [rowOf(manager)] } };

    const reportOf = ({ id }: Node): PlaceReport | undefined => tests.reportOf(id, query);
    const orders = new Map<NodeId, PlaceOrder>([[manager.id, openOrder(tx, texts, access)]]);
    const first = rowOf(manager, reportOf(manager));
    const { knownHosts: scanned } = reportOf(manager) ?? {};
    const others = first.State === "passed" ? [...tx.all("node")] : [];
    const rest = others.filter(({ id }) => id !== manager.id);
    const asked = rest.filter((node) => whySkipped(node, left) === undefined);
    const waiting = asked.filter((node) => reportOf(node) === undefined);
    for (const { id } of [...asked.filter(reportOf), ...waiting.slice(0, NODES_AT_ONCE)]) {
      const found = { ...texts, ...(scanned && { knownHosts: scanned }) };
      orders.set(id, {
        action: "find",
        access: accessTo({ ...found, password: NOT_THE_PASSWORD }),
      });
    }
    const Nodes = [first, ...rest.map((one) => rowOf(one, reportOf(one), whySkipped(one, left)))];
    tests.order(query, Nodes.some(({ State }) => State === "waiting") ? orders : new Map());
    const PublicKey = access.ssh && publicKeyOf(access.ssh.key);
    const keys = { ...(PublicKey && { PublicKey }), ...(scanned && { KnownHosts: scanned }) };
    return { answer: { Query: query, Nodes, ...keys } };
  };
};

/** The manager of the last backup comes first, because a folder may have the repository only there. */
function chooseOpener(tx: ReadTx, left: readonly NodeId[]): Node {
  const managers = tx.by("node", "role", "manager");
  const ready = managers.filter(({ id, status }) => status.state === "ready" && !left.includes(id));
  const chosen = ready.find(({ id }) => id === backupOf(tx)?.lastNodeId) ?? ready[0];
  return chosen ?? refuse("", "no manager is ready to test the place", "FAILED_PRECONDITION");
}

function openOrder(tx: ReadTx, texts: SecretTexts, access: RepositoryAccess): PlaceOrder {
  const { repository: place = "", knownHosts } = texts;
  const known = tx.get("backupRepository", `${placeHash(place)}/${CLUSTER_REPOSITORY}`);
  const held = known && isPresentPlace(tx, place) && { heldSeries: known.series };
  return { action: "open", access, scansHost: knownHosts === undefined, ...held };
}

function whySkipped(node: Node, left: readonly NodeId[]): string | undefined {
  if (left.includes(node.id)) return "--without names it";
  return node.status.state === "ready" ? undefined : `it is ${node.status.state}`;
}

function rowOf(node: Node, report?: PlaceReport, skipped?: string): NodeTest {
  const row = { ID: node.id, Name: hostnameOf(node) };
  if (skipped !== undefined) return { ...row, State: "skipped", Reason: skipped };
  if (report === undefined) return { ...row, State: "waiting" };
  const { error, fault, isShare } = report;
  if (error !== undefined)
    return { ...row, State: "failed", Reason: error, ...(fault && { Fault: fault }) };
  return { ...row, State: "passed", ...(isShare !== undefined && { IsShare: isShare }) };
}
