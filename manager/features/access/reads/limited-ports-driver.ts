/**
 * The ports that a route's handler gets for a limited caller. Each is narrowed to the caller's
 * stacks or closed, so a handler can't show more by mistake.
 */

import { jsonBytes } from "../../../../shared/domain/api/json-bytes.ts";
import type { UsageHistory } from "../../../../shared/domain/api/usage-report.ts";
import { allProblemsOf } from "../../../../shared/domain/verdict/problem.ts";
import { REQUEST_LOGS_PATH } from "../../../../shared/features/logs/requests.ts";
import { LOG_SEARCH_PATH } from "../../../../shared/features/logs/search.ts";
import { EXTRACT_PATH } from "../../../../shared/features/volume-backups/extract.ts";
import { parseJson } from "../../../../shared/util/document.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import type { ServiceId, TaskId } from "../../../../shared/util/ids.ts";
import type { EventSource, GatewayPorts, LogReader } from "../../../api/ports.ts";
import type { LeaderRequests } from "../../../api/requests.ts";
import type { Route } from "../../../api/route.ts";
import type { Consensus } from "../../../raft/consensus.ts";
import type { Change, ChangeBatch, ReadTx, Store } from "../../../store/types.ts";
import type { DutyView, ViewReader } from "../../../topics/duty-views.ts";
import { CommitWatch } from "../../problems/evidence/commit-watch.ts";
import { PROBLEMS_VIEW, type ProblemKeeper } from "../../problems/source.ts";
import { requireEntry } from "../needs/entry.ts";
import { type Rights, sees, seesValues } from "../rights.ts";
import { problemListFor, problemsFor, verdictsFor } from "./own-problems.ts";
import { withoutQuotes } from "./quoted-commands.ts";
import { removedServicesOf } from "./removed-services.ts";
import { frozenFor, shownTo, visibleTo } from "./visible.ts";

interface Admitted {
  readonly route: Route;
  /** Throws once the caller may no longer call the route. */
  readonly rightsIn: (tx: ReadTx) => Rights;
}

/** Has no optional member, so that a new port does not compile until it is decided here. */
type Decided = { readonly [Port in keyof Required<GatewayPorts>]: GatewayPorts[Port] };

function closed(): never {
  throw new ClusterError("PERMISSION_DENIED", "this needs the role admin");
}

export function limitedPorts(ports: GatewayPorts, admitted: Admitted): GatewayPorts {
  const { route, rightsIn } = admitted;
  const rights = (): Rights => ports.store.view(rightsIn);
  const store = limitedStore(ports.store, rightsIn);
  const serviceIds = (): readonly string[] =>
    store.view((tx) => [
      ...Array.from(tx.all("service"), ({ id }) => id),
      ...removedServicesOf(tx, rights()),
    ]);
  const decided: Decided = {
    store,
    consensus: {
      ...afterBarrier(ports.consensus, rights),
      propose: closed,
      removeMember: closed,
      transferLeadership: closed,
    },
    control: limitedControl(ports.control, store, rights),
    logs: limitedLogs(ports.logs, store, rights),
    events: limitedEvents(ports.events, rights),
    views: ports.views && limitedViews(ports.views, store, rights),
    plans: ports.plans,
    // The search keeps to `searchedServices`, and an extraction to what the leader has allowed.
    // No other handler knows how to ask a node for less.
    reachNode: [LOG_SEARCH_PATH, REQUEST_LOGS_PATH, EXTRACT_PATH].includes(route.path)
      ? ports.reachNode
      : undefined,
    searchedServices: () => (rights().seesAll ? undefined : serviceIds()),
    // On the whole store, because a service that the caller does not see may share a volume.
    requireEntry: (task) => ports.store.view((tx) => requireEntry(tx, rightsIn(tx), task)),
    metrics: undefined,
    consistency: undefined,
    details: closed,
    image: closed,
    // These tell nothing of any stack.
    audit: ports.audit,
    features: ports.features,
    memory: ports.memory,
    passesBarrier: ports.passesBarrier,
    issuerOf: ports.issuerOf,
    logger: ports.logger,
    now: ports.now,
  };
  return decided as GatewayPorts;
}

/** Calls `check` after each read barrier. */
export function afterBarrier(consensus: Consensus, check: () => void): Consensus {
  return {
    status: () => consensus.status(),
    onStatus: (listener) => consensus.onStatus(listener),
    leadership: () => consensus.leadership(),
    onLeadership: (listener) => consensus.onLeadership(listener),
    propose: (data, signal) => consensus.propose(data, signal),
    removeMember: (raftId) => consensus.removeMember(raftId),
    canRemoveMember: (raftId) => consensus.canRemoveMember(raftId),
    transferLeadership: (to) => consensus.transferLeadership(to),
    async readBarrier(signal) {
      const index = await consensus.readBarrier(signal);
      check();
      return index;
    },
  };
}

/** Each read finds the caller's rights in the state that it reads. */
function limitedStore(store: Store, rightsIn: Admitted["rightsIn"]): Store {
  const own = (batch: ChangeBatch): ChangeBatch => {
    try {
      return { ...batch, changes: store.view((tx) => ownChanges(tx, rightsIn(tx), batch.changes)) };
    } catch {
      // A watcher must not throw. It reads again, and that read refuses the caller.
      return { ...batch, changes: [], reset: true };
    }
  };
  return {
    view: (read) => store.view((tx) => read(visibleTo(tx, rightsIn(tx)))),
    freeze: () => frozenFor(store.freeze(), store.view(rightsIn)),
    watch: (snapshot, onBatch) =>
      store.watch(
        (tx) => snapshot(visibleTo(tx, rightsIn(tx))),
        (batch) => onBatch(own(batch)),
      ),
    update: closed,
    dryRun: closed,
  };
}

function ownChanges(tx: ReadTx, rights: Rights, changes: readonly Change[]): readonly Change[] {
  const shown = shownTo(tx, rights);
  return changes.flatMap(({ table, ...change }) => {
    const [before, after] = [shown(table, change.before), shown(table, change.after)];
    if (before === undefined && after === undefined) return [];
    const kind = before === undefined ? "create" : after === undefined ? "remove" : "update";
    return { table, kind, before, after } as Change;
  });
}

/** The writes carry the caller already, and the leader checks them. */
function limitedControl(
  control: LeaderRequests,
  store: Store,
  rights: () => Rights,
): LeaderRequests {
  return {
    ...control,
    // The leader answers some reads from the whole store, or from what the nodes have told it.
    async actOnCluster(request, signal) {
      const result = await control.actOnCluster(request, signal);
      if (result.answerJson.length === 0 || seesValues(rights())) return result;
      const answer = parseJson(result.answerJson) as object;
      return { ...result, answerJson: jsonBytes(withoutQuotes(answer)) };
    },
    async usage(request, signal) {
      const bytes = await control.usage(request, signal);
      if (rights().seesAll) return bytes;
      const { nodes, tasks } = parseJson(bytes) as UsageHistory;
      const own = store.view((tx) => tasks.filter(({ taskId }) => tx.get("task", taskId)));
      return jsonBytes({ tasks: own, nodes } satisfies UsageHistory);
    },
  };
}

function limitedLogs(logs: LogReader, store: Store, rights: () => Rights): LogReader {
  return {
    async *read(selector, options, signal) {
      const isOwn = store.view(
        (tx) =>
          selector.serviceIds.every((id) => tx.get("service", id as ServiceId)) &&
          selector.taskIds.every((id) => tx.get("task", id as TaskId)),
      );
      if (!isOwn) throw new ClusterError("NOT_FOUND", "the service or the task is gone");
      for await (const batch of logs.read(selector, options, signal)) {
        // This checks the login again. With the log option `env`, attributes are variables.
        if (seesValues(rights())) yield batch;
        else yield { ...batch, lines: batch.lines.map(({ attributes: _, ...line }) => line) };
      }
    },
  };
}

function limitedEvents(source: EventSource, rights: () => Rights): EventSource {
  return {
    async *events(range, signal) {
      for await (const event of source.events(range, signal)) {
        if (sees(rights(), event.owner) || event.type === "node") yield event;
      }
    },
  };
}

/** Every view but that of the problems is absent. */
function limitedViews(views: ViewReader, store: Store, rights: () => Rights): ViewReader {
  const limited = (keeper: ProblemKeeper): ProblemKeeper => ({
    list: () => problemListFor(rights(), keeper.list()),
    verdicts: () =>
      store.view((tx) =>
        verdictsFor(rights(), tx, keeper.verdicts(), allProblemsOf(keeper.list())),
      ),
    ended: () => problemsFor(rights(), keeper.ended()),
    isSettled: () => keeper.isSettled(),
    isStalled: () => keeper.isStalled(),
    onChange: (listener) => keeper.onChange(listener),
    disks: new Map(),
    commits: new CommitWatch(),
    noteDisks: closed,
    copy: closed,
  });
  return {
    read<View>(key: DutyView<View>): View | undefined {
      const keeper = key === PROBLEMS_VIEW ? views.read(PROBLEMS_VIEW) : undefined;
      return keeper && (limited(keeper) as View);
    },
  };
}
