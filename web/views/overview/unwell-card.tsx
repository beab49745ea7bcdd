/** Lists the services that are not as they should be, in the words of `skep status`. */

import type { JSX } from "preact";
import { describeVerdict, SERVICE_STATES } from "../../../shared/domain/verdict/verdict.ts";
import { link } from "../../address-client.ts";
import { shortDigests } from "../../format.ts";
import { Card } from "../../parts/card.tsx";
import { Sentences } from "../../parts/command.tsx";
import { Icon } from "../../parts/icon.tsx";
import type { ServiceRow } from "../../service-state.ts";

const MAX_SERVICES = 8;

export function UnwellCard({ rows }: { readonly rows: readonly ServiceRow[] }): JSX.Element | null {
  const rank = ({ verdict }: ServiceRow): number => SERVICE_STATES.indexOf(verdict.state);
  const unwell = rows.filter(({ verdict }) => !verdict.isOk).sort((a, b) => rank(a) - rank(b));
  if (unwell.length === 0) return null;
  return (
    <Card title="Services to watch" flush>
      <ul class="entries">
        {unwell.slice(0, MAX_SERVICES).map(({ verdict, tone }) => (
          <li key={verdict.id} class="entry-head" data-verdict-state={verdict.state}>
            <Icon name={tone} tone={tone} />
            <a class="entry-text" href={link(`/services/${verdict.name}`)}>
              <Sentences text={shortDigests(describeVerdict(verdict))} />
            </a>
          </li>
        ))}
        {unwell.length > MAX_SERVICES && (
          <li>
            <a href={link("/services")}>{unwell.length - MAX_SERVICES} more</a>
          </li>
        )}
      </ul>
    </Card>
  );
}
