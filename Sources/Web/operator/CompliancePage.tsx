import { useContext } from "react";
import { Page } from "../design";
import { AssessmentsSection } from "./AssessmentsSection";
import { ConsoleContext } from "./parts";
import { RetentionSection } from "./RetentionSection";
import { RulePacksSection } from "./RulePacksSection";
import { SanctionsSection } from "./SanctionsSection";

const SECTIONS = [
  RulePacksSection,
  SanctionsSection,
  RetentionSection,
  AssessmentsSection,
];

export function CompliancePage(): JSX.Element {
  const isViewer = useContext(ConsoleContext).identity.person?.role === "viewer";
  const shown = isViewer ? [AssessmentsSection] : SECTIONS;
  return (
    <Page title="Compliance" lead="To make changes or collect evidence, run sunny compliance.">
      {shown.map((Section, place) => <Section key={place} />)}
    </Page>
  );
}
