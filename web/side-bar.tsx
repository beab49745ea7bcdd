/** The side bar shows the cluster's name, the verdict on its state, and the navigation. */
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { link } from "./address-client.ts";
import { Help } from "./help.tsx";
import { Icon, type IconName } from "./parts/icon.tsx";
import { clusterName, verdict } from "./problems.ts";
import { ThemeButton } from "./theme.tsx";
import { VERDICT_TONES } from "./verdict.ts";

export interface Destination {
  readonly view: string;
  readonly title: string;
  readonly icon: IconName;
  /** Starts a new group in the navigation. */
  readonly apart?: true;
}

interface SideBarProps {
  readonly destinations: readonly Destination[];
  /** The title of the view that is shown. */
  readonly current: string | undefined;
}

export function SideBar({ destinations, current }: SideBarProps): JSX.Element {
  const nav = useRef<HTMLElement>(null);
  useEffect(() => {
    // A phone shows only a part of the navigation. `scrollIntoView` would move the Tab key's start.
    const shown = nav.current?.querySelector<HTMLElement>("[aria-current]");
    if (shown) nav.current?.scrollTo(shown.offsetLeft - innerWidth / 3, 0);
  }, [current]);
  const name = clusterName.value;
  return (
    <header class="bar">
      <a
        class="brand"
        href={link("/")}
        title={name ?? "skep settings set cluster-name NAME names this cluster"}
      >
        <img src="/icon.svg" alt="" width={30} height={30} />
        <span>
          <strong class="clip">{name ?? "Skep"}</strong>
          <small class="clip">{name === undefined ? location.hostname : "Skep cluster"}</small>
        </span>
      </a>
      <VerdictLink />
      <nav ref={nav} aria-label="Views">
        {destinations.map(({ view, title, icon, apart }) => (
          <a
            key={view}
            class={apart && "apart"}
            href={link(`/${view}`)}
            aria-current={title === current ? "page" : undefined}
          >
            <Icon name={icon} />
            {title}
          </a>
        ))}
      </nav>
      <div class="tools">
        <ThemeButton />
        <Help />
      </div>
    </header>
  );
}

function VerdictLink(): JSX.Element {
  const { kind, text } = verdict.value;
  const tone = VERDICT_TONES[kind];
  return (
    <a class="verdict" href={link("/")} data-verdict={kind} data-tone={tone}>
      <Icon name={tone} />
      <span aria-live="polite">{text}</span>
    </a>
  );
}
