import { Badge, Card, Facts, Loaded, Tone, formatCount, formatName } from "../../design";
import { useGet } from "../api/useGet";
import { RuleParts, ruleText } from "./rules";

interface Reason {
  feature: string;
  /** Positive towards fraud. */
  weight: number;
  value?: number;
  country?: string | null;
}

interface Decision {
  action: keyof typeof ACTIONS;
  level: string;
  score?: number;
  anomaly_score?: number;
  rule?: RuleParts;
  ip_address: string | null;
  findings: string[];
  reasons: Reason[];
}

const ACTIONS = { allow: "Allowed", review: "Placed in review", block: "Blocked" };
const TONES: Record<string, Tone> = { normal: "good", elevated: "warn", highest: "bad" };
const WITHOUT_SCORE: Record<string, string> = {
  not_assessed: "No risk model is installed. Only rules and the card testing check apply.",
  unknown: "The payer's history was not available in time. Only rules were applied.",
};

export function RiskLevel({ level, score }: { level: string; score?: number }): JSX.Element {
  const text = formatName(level) + (score === undefined ? "" : `, ${score}`);
  return <Badge tone={TONES[level] ?? "neutral"}>{text}</Badge>;
}

function reasonText({ feature, weight, value, country }: Reason): string {
  const shown = country ?? (value === undefined ? "not known" : formatCount(value));
  return `${formatName(feature)}: ${shown} (${weight > 0 ? "raises" : "lowers"} the score)`;
}

function Explanation({ decision }: { decision: Decision }): JSX.Element {
  const { action, level, rule, findings, reasons, anomaly_score: anomaly } = decision;
  const lines = [
    ...findings.map((line) => `${line.charAt(0).toUpperCase()}${line.slice(1)}.`),
    ...reasons.map(reasonText),
    WITHOUT_SCORE[level],
  ].filter(Boolean);
  return (
    <Facts
      facts={[
        ["Level", <RiskLevel {...decision} />],
        ["Anomaly score", anomaly !== undefined && `${anomaly} of 100`],
        ["Decision", ACTIONS[action]],
        ["Rule", rule && <code className="rule">{ruleText(rule)}</code>],
        ["Why", lines.length > 0 && lines.map((line) => <p key={line}>{line}</p>)],
        ["IP address", decision.ip_address],
      ]}
    />
  );
}

/** The decision about a payment's last charge. */
export function RiskCard({ payment }: { payment: string }): JSX.Element {
  const risk = useGet<{ decision: Decision | null }>(`/payment_risk/${payment}`);
  return (
    <Card title="Risk">
      <Loaded from={risk}>
        {({ decision }) => decision
          ? <Explanation decision={decision} />
          : <p className="soft">This payment was not screened.</p>}
      </Loaded>
    </Card>
  );
}
