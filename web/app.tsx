/** Draws the frame of the page: the navigation, the current view and the timeline strip. */
import { computed } from "@preact/signals";
import type { ComponentType, JSX } from "preact";
import { useEffect, useErrorBoundary, useState } from "preact/hooks";
import { messageOf } from "../shared/util/errors.ts";
import { routeOf } from "./address.ts";
import { address, moment } from "./address-client.ts";
import { session } from "./api-client.ts";
import { missingPast, Notices } from "./notices.tsx";
import { Empty, Failed } from "./parts/empty.tsx";
import type { IconName } from "./parts/icon.tsx";
import { clusterName, isStale, isUnjudged, problems, verdict } from "./problems.ts";
import { type Destination, SideBar } from "./side-bar.tsx";
import { OverviewView } from "./views/overview.tsx";
import { TimelineStrip } from "./views/timeline-strip.tsx";

/** The properties of every view. `name` is the rest of the path, or "" if there is none. */
interface ViewProps {
  readonly name: string;
}

interface View {
  readonly title: string;
  /** The navigation lists the views that have an icon. Links in other views lead to the rest. */
  readonly icon?: IconName;
  /** Starts a new group in the navigation. */
  readonly apart?: true;
  /** A view is fetched when it is first opened. */
  readonly load: () => Promise<ComponentType<ViewProps>>;
}

const VIEWS: Readonly<Record<string, View>> = {
  "": { title: "Overview", icon: "overview", load: async () => OverviewView },
  nodes: {
    title: "Nodes",
    icon: "node",
    load: async () => (await import("./views/map.tsx")).MapView,
  },
  stacks: {
    title: "Stacks",
    icon: "stack",
    apart: true,
    load: async () => (await import("./views/stacks.tsx")).StacksView,
  },
  services: {
    title: "Services",
    icon: "service",
    load: async () => (await import("./views/service.tsx")).ServiceView,
  },
  sites: {
    title: "Sites",
    icon: "route",
    load: async () => (await import("./views/sites.tsx")).SitesView,
  },
  volumes: {
    title: "Volumes",
    icon: "volume",
    load: async () => (await import("./views/volumes.tsx")).VolumesView,
  },
  schedules: {
    title: "Schedules",
    icon: "schedule",
    load: async () => (await import("./views/schedules.tsx")).SchedulesView,
  },
  timeline: {
    title: "Timeline",
    icon: "timeline",
    apart: true,
    load: async () => (await import("./views/timeline.tsx")).TimelineView,
  },
  logs: {
    title: "Logs",
    icon: "logs",
    load: async () => (await import("./views/logs.tsx")).LogsView,
  },
  usage: {
    title: "Usage",
    icon: "usage",
    load: async () => (await import("./views/usage.tsx")).UsageView,
  },
  audit: {
    title: "Audit",
    icon: "audit",
    load: async () => (await import("./views/audit.tsx")).AuditView,
  },
  console: {
    title: "Console",
    load: async () => (await import("./views/console.tsx")).ConsoleView,
  },
};

const NODE: View = {
  title: "Nodes",
  load: async () => (await import("./views/node.tsx")).NodeView,
};

const LOGIN: View = {
  title: "Log in",
  load: async () => (await import("./login.tsx")).LoginForm,
};

const DESTINATIONS: readonly Destination[] = Object.entries(VIEWS).flatMap(
  ([view, { icon, ...rest }]) => (icon === undefined ? [] : { ...rest, view, icon }),
);

export function App(): JSX.Element {
  if (session.value === undefined) return <Shown view={LOGIN} name="" />;
  const { view, name } = routeOf(address.value);
  const listed = Object.hasOwn(VIEWS, view) ? VIEWS[view] : undefined;
  const shown = view === "nodes" && name !== "" ? NODE : listed;
  const marks = {
    past: moment.value !== undefined,
    stale: isStale.value,
    unjudged: isUnjudged.value,
  };
  const classes = Object.entries(marks).flatMap(([mark, isSet]) => (isSet ? mark : []));
  return (
    <div class={`app ${classes.join(" ")}`}>
      <a class="skip" href="#view">
        Skip to the view
      </a>
      <SideBar destinations={DESTINATIONS} current={shown?.title} />
      <Notices />
      <main id="view" tabIndex={-1}>
        {missingPast() ?? <Shown key={shown} view={shown} name={name} />}
      </main>
      <TimelineStrip />
    </div>
  );
}

const titlePrefix = computed(() => {
  const { kind, text } = verdict.value;
  const count = problems.value.length;
  if (count > 0) return `(${count}) `;
  return kind === "ok" || kind === "unknown" ? "" : `${text} · `;
});

let styles: Promise<unknown> | undefined;

function laterStyles(): Promise<unknown> {
  styles ??= new Promise((onload, reject) => {
    const onerror = (): void => reject(new Error("Its styles are missing."));
    const link = { rel: "stylesheet", href: "/later.css", onload, onerror };
    document.head.append(Object.assign(document.createElement("link"), link));
  });
  return styles;
}

function Shown({ view, name }: { readonly view: View | undefined; readonly name: string }) {
  const [Loaded, setLoaded] = useState<ComponentType<ViewProps>>();
  const [unloaded, setUnloaded] = useState<string>();
  const [crash] = useErrorBoundary();
  const prefix = titlePrefix.value;
  const cluster = clusterName.value;
  useEffect(() => {
    const title = [name, view?.title, cluster, "Skep"].filter(Boolean).join(" · ");
    document.title = view === LOGIN ? "Skep" : prefix + title;
  }, [name, view, cluster, prefix]);
  useEffect(() => {
    document.getElementById("view")?.scrollTo(0, 0);
  }, [view, name]);
  useEffect(() => {
    Promise.all([view?.load(), view !== VIEWS[""] && laterStyles()]).then(
      ([loaded]) => setLoaded(() => loaded),
      (error: unknown) => setUnloaded(messageOf(error)),
    );
  }, [view]);
  if (view === undefined) return <Empty icon="help" title="There is no such view." />;
  if (unloaded !== undefined)
    return (
      <Failed title="This view could not be loaded">
        The managers may have a new version. {unloaded}
      </Failed>
    );
  if (crash) return <Failed title="This view has failed">{messageOf(crash)}</Failed>;
  return Loaded === undefined ? <p class="empty">Loading…</p> : <Loaded name={name} />;
}
