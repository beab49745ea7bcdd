/** Reads a service for the form of an action, and shows how it has changed since. */
import type { ComponentType, JSX } from "preact";
import { compareSettings } from "../../../shared/domain/api/compare-settings.ts";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { Difference } from "../stacks/difference.tsx";
import { type FormFrame, NewVersions, Unready } from "./action-form.tsx";
import { useSeen } from "./seen-client.ts";
import { readService, type SeenService } from "./service-client.ts";
import { explainReplacement } from "./spec-change.ts";

export interface ServiceFormProps {
  readonly service: LiveService;
  readonly seen: SeenService;
  readonly frame: FormFrame;
  /** Says how a change would replace the tasks. */
  readonly replacement: string;
}

interface Props {
  readonly service: LiveService;
  /** The number of the service's slots that have a task now. */
  readonly tasks?: number;
  readonly Form: ComponentType<ServiceFormProps>;
  readonly close: () => void;
}

export function ServiceForm({ service, tasks = 0, Form, close }: Props): JSX.Element {
  const { id, version, invalidLabels } = service;
  const {
    value: seen,
    problem,
    retry,
    findConflict,
  } = useSeen(
    // The user has pressed the button on the page's version, which may be behind the manager's.
    async (isFirst) => ({ ...(await readService(id)), ...(isFirst && { version }) }),
    (before, now) => <ServiceChanges seen={before} now={now} />,
  );
  if (seen === undefined) return <Unready problem={problem} retry={retry} close={close} />;
  const replacement = explainReplacement(seen.spec, tasks, invalidLabels);
  return (
    <Form service={service} seen={seen} frame={{ findConflict, close }} replacement={replacement} />
  );
}

function ServiceChanges({ seen, now }: Readonly<Record<"seen" | "now", SeenService>>): JSX.Element {
  const Changes = compareSettings(seen.settings, now.settings);
  const Service = now.spec.Name ?? "";
  return (
    <>
      <NewVersions versions={now.history.filter(({ Version }) => Version > seen.version)} />
      {Changes.length > 0 && (
        <Difference title="What has changed" services={[{ Service, Action: "change", Changes }]} />
      )}
    </>
  );
}
