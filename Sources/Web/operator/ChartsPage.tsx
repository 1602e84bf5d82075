import { Choices } from "../charts/answers";
import { Composer, Listed, Typed } from "../charts/Composer";
import { useParameter } from "../design";
import { get } from "./api";
import { Cluster } from "./types";

const path = (choices: Choices): string => `chart?${new URLSearchParams(choices)}`;

const csv = async (choices: Choices): Promise<string> =>
  (await get<{ csv: string }>(path({ ...choices, format: "csv" }))).csv;

export function ChartsPage({ cluster }: { cluster: Cluster }): JSX.Element {
  const places = [...new Set(cluster.map.nodes.map((node) => node.jurisdiction))].sort();
  const [[mode], [account]] = [useParameter("mode"), useParameter("account")];
  const jurisdiction = useParameter("jurisdiction")[0] || (places[0] ?? "");
  const controls = (
    <>
      <Listed name="mode" label="Mode" options={[["live", "Live"], ["test", "Test"]]} />
      <Typed name="account" placeholder="All merchants" />
      {places.length > 1 && (
        <Listed name="jurisdiction" label="Jurisdiction" options={places.map((id) => [id, id])} />
      )}
    </>
  );
  const choices = { jurisdiction, mode: mode || "live", ...(account && { account }) };
  return (
    <Composer
      lead="The payments of all merchants in a jurisdiction."
      load={(chosen, signal) => get(path(chosen), signal)}
      csv={csv}
      scope={{ choices, controls }}
    />
  );
}
