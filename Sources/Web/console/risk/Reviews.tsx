import { Card, Empty, Link, Page, Time } from "../../design";
import { at } from "../addresses";
import { Charge } from "../api/objects";
import { MethodLabel } from "../parts/methods";
import { Paged, usePaged } from "../parts/Paged";
import { money } from "../parts/values";
import { ReviewActions } from "./ReviewActions";
import { RiskLevel } from "./RiskCard";
import { RuleParts, ruleText } from "./rules";

interface Review {
  id: string;
  created: number;
  payment_intent: string;
  charge: Omit<Charge, "outcome"> & {
    outcome: Omit<Charge["outcome"], "rule"> & { rule?: RuleParts };
  };
}

function Entry({ review, onDone }: { review: Review; onDone: () => void }): JSX.Element {
  const { id, charge, payment_intent: payment } = review;
  const { risk_level, risk_score, rule, seller_message } = charge.outcome;
  const { name, email } = charge.billing_details;
  const facts = [name, charge.receipt_email ?? email, charge.description].filter(Boolean);
  return (
    <li className="with-actions">
      <div>
        <p className="row">
          <Link to={at(`payments/${payment}`)}><strong>{money(charge)}</strong></Link>
          {risk_score !== undefined && <RiskLevel level={risk_level} score={risk_score} />}
          <span className="aside"><Time at={review.created} /></span>
        </p>
        <p>{rule ? <code className="rule">{ruleText(rule)}</code> : seller_message}</p>
        <p className="aside">
          <MethodLabel of={charge.payment_method_details} />{facts.map((fact) => ` · ${fact}`)}
        </p>
      </div>
      <ReviewActions review={id} {...{ payment, charge, onDone }} />
    </li>
  );
}

export function Reviews(): JSX.Element {
  const list = usePaged<Review>("/v1/reviews", { expand: ["data.charge.outcome.rule"] });
  const empty = (
    <Empty title="No open reviews">
      A payment comes here if its risk is elevated, or if one of your rules asks for a review.
    </Empty>
  );
  return (
    <Page title="Reviews" lead="These payments succeeded, but need a manual fraud review.">
      <Card>
        <Paged from={list}>
          {(rows) => rows.length === 0 ? empty : (
            <ol className="items">
              {rows.map((review) => <Entry key={review.id} review={review} onDone={list.reload} />)}
            </ol>
          )}
        </Paged>
      </Card>
    </Page>
  );
}
