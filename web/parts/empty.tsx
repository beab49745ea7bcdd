/** Stands in for content that does not exist, and says how to get some. */
import type { ComponentChildren, JSX } from "preact";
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
