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

function OpenDisputes(): JSX.Element | null {
  const newest = useGet<List<Dispute>>("/v1/disputes", { limit: 100 }, DISPUTES_MS).data;
  const count = newest?.data.filter(needsResponse).length;
  if (!count) return null;
  return (
    <Notice tone="warn" action={<Link to={at("disputes")}>See disputes</Link>}>
      {newest.has_more && "At least "}
      {count === 1 ? "1 dispute needs" : `${count} disputes need`} a response.
    </Notice>
  );
}

function LatestPayments(): JSX.Element {
  const values = { limit: 5, ...WITH_CHARGES };
  const list = useGet<List<PaymentRow>>("/v1/payment_intents", values, LIVE_MS);
  return (
    <Card title="Latest payments" actions={<Link to={at("payments")}>All payments</Link>}>
      <Loaded from={list}>
        {({ data }) => <PaymentTable rows={data} empty={<NoPayments offersOne />} />}
      </Loaded>
    </Card>
  );
}

export function Overview(): JSX.Element {
  const [chosen, choose] = useParameter("period");
  const [period] = PERIODS.find(([name]) => name === chosen) ?? PERIODS[0];
  const report = useGet<Report>("/overview", { period }, LIVE_MS);
  return (
    <Page
      title="Overview"
      actions={<Segments label="Period" options={PERIODS} value={period} onChange={choose} />}
    >
      <OpenDisputes />
      <Loaded from={report}>{(found) => <Figures report={found} />}</Loaded>
      <LatestPayments />
    </Page>
  );
}
