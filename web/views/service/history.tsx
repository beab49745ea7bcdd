/** Shows who changed what in each version of a service. */
import type { JSX } from "preact";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { shownAt } from "../../cluster.ts";
import { Card } from "../../parts/card.tsx";
import { Table } from "../../parts/table.tsx";
import { useAnswer } from "../answer-client.ts";
import { Ago, None, Unanswered } from "../lists.tsx";
import { capitalized, changeWords, shortImage } from "./change-words.ts";

export function Versions({ service }: { readonly service: LiveService }): JSX.Element | null {
  const { id, version, update } = service;
  const path = `/skep/v1/services/${id}/history` as const;
  const { value, problem } = useAnswer(path, `${version} ${update?.state}`);
  // In the past, the later versions did not exist yet.
  const versions = value?.filter(({ Version }) => Version <= version);
  if (versions?.length === 0) return null;
  return (
    <Card title="Versions" flush>
      {versions === undefined ? (
        <Unanswered what="The versions" problem={problem} />
      ) : (
        <Table
          caption="Versions"
          class="listing"
          columns={["Version", "Change", ["Image", "wide-only"], ["By", "wide-only"], "When"]}
        >
          {versions.map((one) => (
            <tr key={one.Version}>
              <th scope="row" class="nowrap">
                {one.Version} {one.Version === version && <span class="tag">current</span>}
              </th>
              <td>
                {capitalized(one.Cause)}
                <div class="detail">{changeWords(one.Changes.join(", "))}</div>
                {one.Client && <div class="detail narrow-only">By {one.Client}</div>}
              </td>
              <td class="mono wide-only">{shortImage(one.Image)}</td>
              <td class="wide-only">{one.Client || <None />}</td>
              <td>
                <Ago at={one.CreatedAt} from={shownAt.value} />
              </td>
            </tr>
          ))}
        </Table>
      )}
    </Card>
  );
}
