/** Shows one stack: its problems, its services, its versions, its variables and its volumes. */
import type { JSX } from "preact";
import { link, moment } from "../../address-client.ts";
import { shownAt } from "../../cluster.ts";
import { formatCount } from "../../format.ts";
import { canAct } from "../../live-client.ts";
import { Badge } from "../../parts/badge.tsx";
import { Card } from "../../parts/card.tsx";
import { Icon } from "../../parts/icon.tsx";
import { PageHeader } from "../../parts/page-header.tsx";
import { ProblemCards } from "../../parts/problem-card.tsx";
import { useAnswer } from "../answer-client.ts";
import { Ago, Unanswered } from "../lists.tsx";
import type { StackRow } from "../overview/summary.ts";
import { ActionButton } from "../service/action-button.tsx";
import { Addresses } from "../service/addresses.tsx";
import { ServiceTable } from "../service/service-table.tsx";
import { VolumesOf } from "../volumes/volume-table.tsx";
import { RollBack } from "./rollback.tsx";
import { replicasText } from "./stack-words.ts";
import { Variables } from "./variables.tsx";
import { Versions } from "./versions.tsx";

/** A deploy that changes no service's spec is noticed after this time. */
const REFRESH_MS = 15_000;
/** The page's server passes on no path with other characters, but a label can hold any name. */
const PLAIN_NAME = /^(?!\.+$)[\w.~-]+$/;
const NO_PLAIN_NAME =
  "The page reads them only for names of letters, digits, dots, dashes and underscores.";

export function StackPage({ stack }: { readonly stack: StackRow }): JSX.Element {
  const { name, word, tone } = stack;
  const problems = [...new Set(stack.services.flatMap((service) => service.problems))];
  const services = stack.services.map(({ service }) => service);
  const path = `/skep/v1/stacks/${encodeURIComponent(name)}` as const;
  const specs = services
    .map(({ id, version }) => `${id} ${version}`)
    .sort()
    .join();
  const { value, problem } = useAnswer(
    PLAIN_NAME.test(name) ? `${path}/history` : undefined,
    specs,
    REFRESH_MS,
  );
  const at = moment.value;
  const versions = value?.filter(
    ({ CreatedAt }) => at === undefined || Date.parse(CreatedAt) <= at,
  );
  const [current] = versions ?? [];
  return (
    <div class="view">
      <PageHeader
        title={name}
        parents={[["Stacks", "/stacks"]]}
        state={
          <span class="row standing">
            <Badge tone={tone}>{word}</Badge> {replicasText(stack)}
          </span>
        }
        summary={
          <div class="links">
            {current !== undefined && (
              <span>
                Version {current.Version}, <Ago at={current.CreatedAt} from={shownAt.value} />
                {current.Client !== "" && ` by ${current.Client}`}
              </span>
            )}
            <Addresses of={services} most={4} />
          </div>
        }
      >
        <a class="button" href={link(`/logs/stack:${encodeURIComponent(name)}`)}>
          <Icon name="logs" /> Logs
        </a>
        {canAct.value && (
          // A deploy by the docker CLI may take the earlier version away while the dialog is open.
          <ActionButton label="Roll back" isHidden={(versions?.length ?? 0) < 2}>
            {(close) => (
              <RollBack stack={name} path={path} versions={versions ?? []} close={close} />
            )}
          </ActionButton>
        )}
      </PageHeader>
      <ProblemCards problems={problems} />
      <Card title="Services" aside={formatCount(services.length, "service")} flush>
        <ServiceTable rows={stack.services} />
      </Card>
      {versions === undefined ? (
        <Card title="Versions" flush>
          <Unanswered
            what="The versions"
            problem={PLAIN_NAME.test(name) ? problem : NO_PLAIN_NAME}
          />
        </Card>
      ) : (
        versions.length > 0 && (
          <Versions stack={name} path={path} versions={versions} specs={specs} />
        )
      )}
      {at === undefined && PLAIN_NAME.test(name) && (
        <Variables key={name} stack={name} path={path} specs={specs} />
      )}
      {at === undefined && <VolumesOf services={services} />}
    </div>
  );
}
