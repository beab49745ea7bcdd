/** Stands in for content that does not exist, and says how to get some. */
import type { ComponentChildren, JSX } from "preact";
import { moment } from "../address-client.ts";
import { seesPart } from "../visitor-client.ts";
import { Command } from "./command.tsx";
import { Icon, type IconName } from "./icon.tsx";

interface EmptyProps {
  readonly icon?: IconName;
  readonly title: string;
  /** A team does not get it, because it has a name or a right that only an admin may use. */
  readonly command?: string | undefined;
  readonly children?: ComponentChildren;
}

export function Empty({ icon, title, command, children }: EmptyProps): JSX.Element {
  return (
    <div class="empty">
      {icon !== undefined && <Icon name={icon} />}
      <strong class="empty-title">{title}</strong>
      {children && <p class="text">{children}</p>}
      {command !== undefined && !seesPart.value && <Command text={command} />}
    </div>
  );
}

/** For a list that follows the shown moment. A team sees a stack only from its hand-over on. */
export function NoneYet({
  what,
  ...rest
}: Omit<EmptyProps, "title"> & { readonly what: string }): JSX.Element {
  if (moment.value === undefined) return <Empty {...rest} title={`No ${what} yet`} />;
  const which = seesPart.value ? `${what} that you may see` : what;
  return <Empty icon="timeline" title={`No ${which} at that time`} />;
}

export function Failed({ title, children }: Pick<EmptyProps, "title" | "children">): JSX.Element {
  return (
    <div class="empty" role="alert">
      <strong class="empty-title">{title}</strong>
      <p class="text">{children}</p>
      <button type="button" onClick={() => location.reload()}>
        Try again
      </button>
    </div>
  );
}
