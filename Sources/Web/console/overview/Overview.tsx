import { Card, Link, Loaded, Notice, Page, Segments, useParameter } from "../../design";
import { at } from "../addresses";
import { Dispute, List } from "../api/objects";
import { LIVE_MS, useGet } from "../api/useGet";
import { NoPayments } from "../developers/TestPayment";
import { needsResponse } from "../payments/Disputes";
import { PaymentRow, PaymentTable, WITH_CHARGES } from "../payments/PaymentTable";
import { Figures, Report } from "./Figures";

const PERIODS = [["day", "24 hours"], ["week", "7 days"], ["month", "30 days"]] as const;
/** Disputes have deadlines of days. */
const DISPUTES_MS = 60_000;
/** Each has some kilobytes, and this is the first view. */
const DISPUTES_MAX = 10;

function OpenDisputes(): JSX.Element | null {
  const newest = useGet<List<Dispute>>("/v1/disputes", { limit: DISPUTES_MAX }, DISPUTES_MS).data;
  const count = newest?.data.filter(needsResponse).length;
  if (!count) return null;
  return (
    <Notice tone="warn" action={<Link to={at("disputes")}>See disputes</Link>}>
      {newest.has_more && "At least "}
      {count === 1 ? "1 dispute needs" : `${count} disputes need`} a response.
    </Notice>
  );
}

export function Overview(): JSX.Element {
  const [chosen, choose] = useParameter("period");
  const [period] = PERIODS.find(([name]) => name === chosen) ?? PERIODS[0];
  const report = useGet<Report>("/overview", { period }, LIVE_MS);
  const values = { limit: 5, ...WITH_CHARGES };
  const latest = useGet<List<PaymentRow>>("/v1/payment_intents", values, LIVE_MS);
  const hasRequests = report.data?.traffic.buckets.some(({ requests }) => requests > 0);
  const isUnused = latest.data?.data.length === 0 && hasRequests === false;
  if (isUnused) return <Page title="Overview"><Card><NoPayments offersOne /></Card></Page>;
  return (
    <Page
      title="Overview"
      actions={<Segments label="Period" options={PERIODS} value={period} onChange={choose} />}
    >
      <OpenDisputes />
      <Loaded from={report}>{(found) => <Figures report={found} />}</Loaded>
      <Card title="Latest payments" actions={<Link to={at("payments")}>All payments</Link>}>
        <Loaded from={latest}>
          {({ data }) => <PaymentTable rows={data} empty={<NoPayments offersOne />} />}
        </Loaded>
      </Card>
    </Page>
  );
}
