/** The labels for commands that run in a container after its start and before its stop. */

import {
  HOOK_LABEL_NAMES,
  type Label,
  type LabelValues,
} from "../../../shared/domain/labels/service-labels.ts";
import { CONTAINER_HOOK, type ContainerHook } from "../../../shared/domain/spec.ts";
import { conform, list } from "../../../shared/util/document.ts";
import { ClusterError } from "../../../shared/util/errors.ts";

type Hooks = readonly ContainerHook[];

const FIELDS: readonly string[] = ["Cmd", "User", "Privileged", "WorkingDir", "Env"];

const HOOKS: LabelValues<Hooks> = {
  expected: `a JSON list like [{"Cmd":["sync"]}], with the fields ${FIELDS.join(", ")}`,
  examples: ['[{"Cmd":["sync"],"User":"root"}]'],
  parse: (text) => {
    try {
      const hooks = conform(JSON.parse(text), list(CONTAINER_HOOK), "");
      return hooks?.every(isComplete) ? hooks : undefined;
    } catch (error) {
      if (error instanceof SyntaxError || error instanceof ClusterError) return undefined;
      throw error;
    }
  },
};

function isComplete(hook: ContainerHook | undefined): boolean {
  return Boolean(hook?.Cmd?.[0]) && Object.keys(hook ?? {}).every((name) => FIELDS.includes(name));
}

export const POST_START_LABEL: Label<Hooks> = {
  name: HOOK_LABEL_NAMES.postStart,
  ...HOOKS,
  about: "[These commands](../guides/compose.md#hooks) run in each container after its start.",
};

export const PRE_STOP_LABEL: Label<Hooks> = {
  name: HOOK_LABEL_NAMES.preStop,
  ...HOOKS,
  about:
    "[These commands](../guides/compose.md#hooks) run in each container before its stop signal.",
};
