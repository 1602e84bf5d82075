import { Card, Link, Loaded } from "../../design";
import { at } from "../addresses";
import { List } from "../api/objects";
import type { Subscription } from "../api/openapi";
import { useGet } from "../api/useGet";
import { InvoicesOf } from "./Invoices";
import { SubscriptionTable, WITH_PRODUCTS } from "./Subscriptions";

/** The newest subscriptions and invoices of a customer, on its page. */
export function CustomerBilling({ id }: { id: string }): JSX.Element {
  const values = { customer: id, status: "all", ...WITH_PRODUCTS };
  const list = useGet<List<Subscription>>("/v1/subscriptions", values);
  const all = list.data?.has_more && (
    <Link to={at(`subscriptions?customer=${id}`)}>All subscriptions</Link>
  );
  const empty = <p className="soft">None yet.</p>;
  return (
    <>
      <Card title="Subscriptions" actions={all}>
        <Loaded from={list}>
          {({ data }) => <SubscriptionTable rows={data} empty={empty} brief />}
        </Loaded>
      </Card>
      <InvoicesOf name="customer" id={id} />
    </>
  );
}
